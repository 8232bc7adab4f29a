package kontiki.node.host.plane;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.SecretKeys;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.SetCopy;

/**
 * The certificates and keys that an additional control plane needs from the first: the CA, CA key
 * and revocations of every certificate set, the service account signing key, and the encryption
 * keys for Secrets. As in kubeadm, they are encrypted with a certificate key that only the
 * administrator holds. Each file uses AES-256-GCM with its name as associated data. Stateless.
 */
public final class SealedAuthorities {
  /** A hint that explains how to get a new certificate key. */
  public static final String NEW_KEY =
      "run '" + Called.NAME + " init phase upload-certs' on a control plane to get a new key";

  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private static final String ACCOUNTS = "sa.pub";
  private static final String ACCOUNTS_KEY = "sa.key";

  private SealedAuthorities() {}

  /** Generates a random certificate key, in hexadecimal. */
  public static String newKey() {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return HexFormat.of().formatHex(key);
  }

  /** Returns whether a string has the format of a certificate key. */
  public static boolean isKey(String text) {
    return text.matches("[0-9a-fA-F]{" + 2 * KEY_BYTES + "}");
  }

  /** Reads all files of the bundle, keyed by their names in the Secret. */
  public static Map<String, byte[]> read(PkiDirectory pki) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    for (CertificateSet set : CertificateSet.values()) {
      SetCopy authority = SetCopy.ofAuthority(pki, set);
      Optional<String> missing = authority.missing();
      if (missing.isPresent()) {
        throw new IOException(
            pki.authority(set).resolveSibling(missing.get()) + " is missing: restore it");
      }
      add(authority, files);
    }
    files.put(ACCOUNTS, Files.readAllBytes(pki.serviceAccountPublicKey()));
    files.put(ACCOUNTS_KEY, Files.readAllBytes(pki.serviceAccountKey()));
    Path secrets = SecretKeys.in(pki.root());
    if (Files.exists(secrets)) {
      files.put(SecretKeys.FILE, Files.readAllBytes(secrets));
    }
    return files;
  }

  /**
   * Reads the extra files that a backup needs: imported certificates and those issued to other
   * clients.
   */
  public static Map<String, byte[]> readLeaves(PkiDirectory pki) {
    Map<String, byte[]> files = new TreeMap<>();
    for (CertificateSet set : CertificateSet.values()) {
      add(SetCopy.ofLeaves(pki, set), files);
    }
    return files;
  }

  private static void add(SetCopy copy, Map<String, byte[]> files) {
    copy.texts()
        .forEach((name, text) ->
            files.put(
                copy.set().directory() + "_" + name, text.getBytes(StandardCharsets.US_ASCII)));
  }

  private static SetCopy copyOf(CertificateSet set, Map<String, byte[]> files) {
    String prefix = set.directory() + "_";
    Map<String, String> texts = new TreeMap<>();
    files.forEach((name, content) -> {
      if (name.startsWith(prefix)) {
        texts.put(name.substring(prefix.length()), new String(content, StandardCharsets.US_ASCII));
      }
    });
    return new SetCopy(set, texts);
  }

  /** Adds the imported certificates of the sets that have an external CA. */
  public static void addBrought(PkiDirectory brought, PkiDirectory pki) {
    for (CertificateSet set : CertificateSet.values()) {
      if (SetCopy.ofAuthority(pki, set).isSignedElsewhere()) {
        SetCopy.ofLeaves(brought, set).writeTo(pki);
      }
    }
  }

  /** Writes the bundle into a PKI directory that does not have these files yet. */
  public static void write(Map<String, byte[]> files, PkiDirectory pki) throws IOException {
    for (CertificateSet set : CertificateSet.values()) {
      SetCopy copy = copyOf(set, files);
      Optional<String> missing = copy.missing();
      if (missing.isPresent()) {
        throw notHandedOn(set.directory() + "_" + missing.get());
      }
      copy.writeTo(pki);
    }
    writePrivate(pki.serviceAccountKey(), text(files, ACCOUNTS_KEY));
    Files.writeString(pki.serviceAccountPublicKey(), text(files, ACCOUNTS));
    // A bundle from an older release has no encryption keys.
    if (files.containsKey(SecretKeys.FILE)) {
      writePrivate(SecretKeys.in(pki.root()), text(files, SecretKeys.FILE));
    }
  }

  private static String text(Map<String, byte[]> files, String name) throws IOException {
    byte[] bytes = files.get(name);
    if (bytes == null) {
      throw notHandedOn(name);
    }
    return new String(bytes, StandardCharsets.US_ASCII);
  }

  private static IOException notHandedOn(String name) {
    return new IOException("the control plane has not uploaded " + name + ": " + NEW_KEY);
  }

  private static void writePrivate(Path file, String text) throws IOException {
    Files.deleteIfExists(file);
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(file, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
  }

  /** Encrypts each file and returns the data for a Secret. */
  public static Map<String, String> seal(Map<String, byte[]> files, String key) {
    SecureRandom random = new SecureRandom();
    Map<String, String> sealed = new TreeMap<>();
    files.forEach((name, content) -> {
      byte[] nonce = new byte[NONCE_BYTES];
      random.nextBytes(nonce);
      try {
        byte[] rest = cipher(Cipher.ENCRYPT_MODE, key, nonce, name).doFinal(content);
        byte[] whole = Arrays.copyOf(nonce, nonce.length + rest.length);
        System.arraycopy(rest, 0, whole, nonce.length, rest.length);
        sealed.put(name, Base64.getEncoder().encodeToString(whole));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this JDK does not support " + CIPHER, e);
      }
    });
    return sealed;
  }

  /**
   * Decrypts the data of a Secret.
   *
   * @throws IOException if the key is wrong or the data was modified
   */
  public static Map<String, byte[]> open(Map<String, String> sealed, String key)
      throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    for (Map.Entry<String, String> one : sealed.entrySet()) {
      try {
        byte[] whole = Base64.getDecoder().decode(one.getValue());
        byte[] nonce = Arrays.copyOf(whole, NONCE_BYTES);
        int begin = Math.min(NONCE_BYTES, whole.length);
        files.put(
            one.getKey(),
            cipher(Cipher.DECRYPT_MODE, key, nonce, one.getKey())
                .doFinal(whole, begin, whole.length - begin));
      } catch (GeneralSecurityException | IllegalArgumentException wrong) {
        throw new IOException(
            "--certificate-key does not decrypt the uploaded control-plane certificates: it is"
                + " mistyped or outdated; "
                + NEW_KEY,
            wrong);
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
