package kontiki.node.setup.bootstrap.controlplane;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import kontiki.base.files.DurableFiles;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.SetCopy;

/**
 * The certificates and keys that an additional control plane needs from the first: the CA, CA key
 * and revocations of every certificate set, the service account signing key, and the encryption
 * keys for Secrets. As in kubeadm, they are encrypted with a certificate key that only the
 * administrator holds. Each file uses AES-256-GCM with its name as associated data. Stateless.
 */
public final class ControlPlaneCertBundle {
  /** A hint that explains how to get a new certificate key. */
  public static final String NEW_KEY_HINT =
      "run '" + ProgramName.NAME + " init phase upload-certs' on a control plane to get a new key";

  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final String MAC = "HmacSHA256";
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private static final String SERVICE_ACCOUNT_PUBLIC_KEY = "sa.pub";
  private static final String SERVICE_ACCOUNT_PRIVATE_KEY = "sa.key";

  private ControlPlaneCertBundle() {}

  /** Generates a random certificate key, in hexadecimal. */
  public static String newKey() {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return HexFormat.of().formatHex(key);
  }

  /** Derives a key for {@link #encrypt} from a secret. The label keeps different uses apart. */
  public static String deriveKey(byte[] secret, String label) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(secret, MAC));
      return HexFormat.of().formatHex(mac.doFinal(label.getBytes(StandardCharsets.US_ASCII)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK does not support " + MAC, e);
    }
  }

  /** Returns whether a string has the format of a certificate key. */
  public static boolean isKey(String text) {
    return text.matches("[0-9a-fA-F]{" + 2 * KEY_BYTES + "}");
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
    SecureRandom random = new SecureRandom();
    Map<String, String> encrypted = new TreeMap<>();
    files.forEach((name, content) -> {
      byte[] nonce = new byte[NONCE_BYTES];
      random.nextBytes(nonce);
      try {
        byte[] ciphertext = cipher(Cipher.ENCRYPT_MODE, key, nonce, name).doFinal(content);
        byte[] message = Arrays.copyOf(nonce, nonce.length + ciphertext.length);
        System.arraycopy(ciphertext, 0, message, nonce.length, ciphertext.length);
        encrypted.put(name, Base64.getEncoder().encodeToString(message));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this JDK does not support " + CIPHER, e);
      }
    });
    return encrypted;
  }

  /** Decrypts a Secret's data. Throws IOException if the key is wrong or the data was modified. */
  public static Map<String, byte[]> decrypt(Map<String, String> encrypted, String key)
      throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    for (Map.Entry<String, String> entry : encrypted.entrySet()) {
      try {
        byte[] message = Base64.getDecoder().decode(entry.getValue());
        byte[] nonce = Arrays.copyOf(message, NONCE_BYTES);
        int begin = Math.min(NONCE_BYTES, message.length);
        files.put(
            entry.getKey(),
            cipher(Cipher.DECRYPT_MODE, key, nonce, entry.getKey())
                .doFinal(message, begin, message.length - begin));
      } catch (GeneralSecurityException | IllegalArgumentException e) {
        throw new IOException(
            "--certificate-key does not decrypt the uploaded control-plane certificates: it is"
                + " mistyped or outdated; "
                + NEW_KEY_HINT,
            e);
      }
    }
    return files;
  }

  private static Cipher cipher(int mode, String key, byte[] nonce, String name)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(CIPHER);
    cipher.init(
        mode,
        new SecretKeySpec(HexFormat.of().parseHex(key), "AES"),
        new GCMParameterSpec(TAG_BITS, nonce));
    cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }
}
