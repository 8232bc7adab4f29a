package kontiki.node.setup.bootstrap.controlplane;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.base.files.DurableFiles;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.SecretCipher;
import kontiki.pki.ca.SetCopy;

/**
 * The certificates and keys that an additional control plane needs from the first: the CA, CA key
 * and revocations of every certificate set, the service account signing key, and the encryption
 * keys for Secrets. As in kubeadm, they are encrypted with a certificate key that only the
 * administrator holds. Stateless.
 */
public final class ControlPlaneCertBundle {
  /** A hint that explains how to get a new certificate key. */
  public static final String NEW_KEY_HINT =
      "run '" + ProgramName.NAME + " init phase upload-certs' on a control plane to get a new key";

  private static final String SERVICE_ACCOUNT_PUBLIC_KEY = "sa.pub";
  private static final String SERVICE_ACCOUNT_PRIVATE_KEY = "sa.key";

  private ControlPlaneCertBundle() {}

  /** Generates a random certificate key, in hexadecimal. */
  public static String newKey() {
    return SecretCipher.random().key();
  }

  /** Derives a key for {@link #encrypt} from a secret. The label keeps different uses apart. */
  public static String deriveKey(byte[] secret, String label) {
    return SecretCipher.derive(secret, label).key();
  }

  /** Returns whether a string has the format of a certificate key. */
  public static boolean isKey(String text) {
    return SecretCipher.isKey(text);
  }

  /** Reads all files of the bundle, keyed by their names in the Secret. */
  public static Map<String, byte[]> read(PkiDirectory pki) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    for (CertificateSet set : CertificateSet.values()) {
      SetCopy ca = SetCopy.ofAuthority(pki, set);
      Optional<String> missing = ca.missing();
      if (missing.isPresent()) {
        throw new IOException(
            pki.caCertificate(set).resolveSibling(missing.get()) + " is missing: restore it");
      }
      add(set, ca.texts(), files);
    }
    files.put(SERVICE_ACCOUNT_PUBLIC_KEY, Files.readAllBytes(pki.serviceAccountPublicKey()));
    files.put(SERVICE_ACCOUNT_PRIVATE_KEY, Files.readAllBytes(pki.serviceAccountKey()));
    Path secrets = SecretEncryptionKeys.path(pki.root());
    if (Files.exists(secrets)) {
      files.put(SecretEncryptionKeys.FILE, Files.readAllBytes(secrets));
    }
    return files;
  }

  /** Reads the extra certificates for a backup: imported ones and those issued to other clients. */
  public static Map<String, byte[]> readLeaves(PkiDirectory pki) {
    Map<String, byte[]> files = new TreeMap<>();
    for (CertificateSet set : CertificateSet.values()) {
      add(set, SetCopy.ofLeaves(pki, set).texts(), files);
    }
    return files;
  }

  /** Adds a set's files to a bundle, each under a name that starts with the set's. */
  public static void add(CertificateSet set, Map<String, String> texts, Map<String, byte[]> files) {
    texts.forEach((name, text) ->
        files.put(set.directory() + "_" + name, text.getBytes(StandardCharsets.US_ASCII)));
  }

  /** Returns the files that {@link #add} has added for a set. */
  public static Map<String, String> textsOf(CertificateSet set, Map<String, byte[]> files) {
    String prefix = set.directory() + "_";
    Map<String, String> texts = new TreeMap<>();
    files.forEach((name, content) -> {
      if (name.startsWith(prefix)) {
        texts.put(name.substring(prefix.length()), new String(content, StandardCharsets.US_ASCII));
      }
    });
    return texts;
  }

  /** Adds the imported certificates of the sets that have an external CA. */
  public static void addImported(PkiDirectory imported, PkiDirectory pki) {
    for (CertificateSet set : CertificateSet.values()) {
      if (SetCopy.ofAuthority(pki, set).isSignedElsewhere()) {
        SetCopy.ofLeaves(imported, set).writeTo(pki);
      }
    }
  }

  /** Writes the bundle into a PKI directory that does not have these files yet. */
  public static void write(Map<String, byte[]> files, PkiDirectory pki) throws IOException {
    for (CertificateSet set : CertificateSet.values()) {
      SetCopy copy = new SetCopy(set, textsOf(set, files));
      Optional<String> missing = copy.missing();
      if (missing.isPresent()) {
        throw notUploaded(set.directory() + "_" + missing.get());
      }
      copy.writeTo(pki);
    }
    writePrivate(pki.serviceAccountKey(), text(files, SERVICE_ACCOUNT_PRIVATE_KEY));
    DurableFiles.write(
        pki.serviceAccountPublicKey(),
        text(files, SERVICE_ACCOUNT_PUBLIC_KEY).getBytes(StandardCharsets.UTF_8));
    // A bundle from an older release has no encryption keys.
    if (files.containsKey(SecretEncryptionKeys.FILE)) {
      writePrivate(SecretEncryptionKeys.path(pki.root()), text(files, SecretEncryptionKeys.FILE));
    }
  }

  private static String text(Map<String, byte[]> files, String name) throws IOException {
    byte[] bytes = files.get(name);
    if (bytes == null) {
      throw notUploaded(name);
    }
    return new String(bytes, StandardCharsets.US_ASCII);
  }

  private static IOException notUploaded(String name) {
    return new IOException("the control plane has not uploaded " + name + ": " + NEW_KEY_HINT);
  }

  private static void writePrivate(Path file, String text) throws IOException {
    DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8), DurableFiles.OWNER_ONLY);
  }

  /** Encrypts each file and returns the data for a Secret. */
  public static Map<String, String> encrypt(Map<String, byte[]> files, String key) {
    SecretCipher cipher = new SecretCipher(key);
    Map<String, String> encrypted = new TreeMap<>();
    files.forEach((name, content) -> encrypted.put(name, cipher.encrypt(name, content)));
    return encrypted;
  }

  /** Decrypts a Secret's data. Throws IOException if the key is wrong or the data was modified. */
  public static Map<String, byte[]> decrypt(Map<String, String> encrypted, String key)
      throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    for (Map.Entry<String, String> entry : encrypted.entrySet()) {
      files.put(
          entry.getKey(),
          new SecretCipher(key)
              .decrypt(entry.getKey(), entry.getValue())
              .orElseThrow(() ->
                  new IOException(
                      "--certificate-key does not decrypt the uploaded control-plane certificates:"
                          + " it is mistyped or outdated; "
                          + NEW_KEY_HINT)));
    }
    return files;
  }
}
