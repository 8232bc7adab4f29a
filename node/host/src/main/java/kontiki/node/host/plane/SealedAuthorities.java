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
 * What a further control plane must have of the first one: the authorities of all certificate sets
 * with their keys and what they have revoked, the key that signs tokens of service accounts, and
 * those that secrets lie encrypted with. Sealed with a key that only people carry, as kubeadm does
 * it: each file by AES-256-GCM, bound to its name. Pure, but for what reads or writes a directory.
 */
public final class SealedAuthorities {
  /** What the command is to be given that makes a new one. */
  public static final String NEW_KEY =
      "'" + Called.NAME + " init phase upload-certs' on a control plane prints a new key";

  private static final String CIPHER = "AES/GCM/NoPadding";
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private static final String ACCOUNTS = "sa.pub";
  private static final String ACCOUNTS_KEY = "sa.key";

  private SealedAuthorities() {}

  /** A random key, as people copy it. */
  public static String newKey() {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return HexFormat.of().formatHex(key);
  }

  /** Whether a text has the form of a key. */
  public static boolean isKey(String text) {
    return text.matches("[0-9a-fA-F]{" + 2 * KEY_BYTES + "}");
  }

  /** All that is to be handed on, by the names that it has in a Secret. */
  public static Map<String, byte[]> read(PkiDirectory pki) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    for (CertificateSet set : CertificateSet.values()) {
      SetCopy authority = SetCopy.ofAuthority(pki, set);
      Optional<String> missing = authority.missing();
      if (missing.isPresent()) {
        throw new IOException(
            pki.authority(set).resolveSibling(missing.get()) + " is missing: put it back");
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

  /** What a backup has besides: certificates that were brought, and those issued for others. */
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

  /** Adds the certificates that were brought for the sets that nobody in the cluster can sign. */
  public static void addBrought(PkiDirectory brought, PkiDirectory pki) {
    for (CertificateSet set : CertificateSet.values()) {
      if (SetCopy.ofAuthority(pki, set).isSignedElsewhere()) {
        SetCopy.ofLeaves(brought, set).writeTo(pki);
      }
    }
  }

  /** Puts all into a directory that has nothing of it. */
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
    // Of an earlier release there is none.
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
    return new IOException("the control plane has not handed on " + name + ": " + NEW_KEY);
  }

  private static void writePrivate(Path file, String text) throws IOException {
    Files.deleteIfExists(file);
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(file, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
  }

  /** The data of a Secret: each file sealed. */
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
        throw new IllegalStateException("this JDK has no " + CIPHER, e);
      }
    });
    return sealed;
  }

  /**
   * Opens it again.
   *
   * @throws IOException with another key, or if it was changed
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
            "--certificate-key does not open what the control plane has handed on: it is mistyped,"
                + " or of an earlier time; "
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
