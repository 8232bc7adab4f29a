package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.PkiDirectoryLock;
import kontiki.pki.ca.internal.files.PkiFiles;

/**
 * Files of one set, as text by name, for copying to another directory. Immutable.
 *
 * @param texts CA files under their {@link AuthorityFiles} names; other files under their paths in
 *     the set's directory
 */
public record SetCopy(CertificateSet set, Map<String, String> texts) {
  private static final String EXTERNAL_MARKER = "ca.elsewhere";

  /**
   * Matches leaf certificates, their keys and copies of issued certificates, but no path outside
   * the set's directory.
   */
  private static final Pattern LEAF =
      Pattern.compile("(?!(next-)?ca\\.(crt|key)$)((issued|signed)/)?[^/.][^/]*\\.(crt|key)");

  public SetCopy {
    texts = Map.copyOf(texts);
  }

  /** Reads the files that all control-plane hosts share: the CA, and whether it is external. */
  public static SetCopy ofAuthority(PkiDirectory directory, CertificateSet set) {
    Map<String, String> texts = new TreeMap<>(AuthorityFiles.read(directory, set).texts());
    if (new CaStore(directory).isExternal(set)) {
      texts.put(EXTERNAL_MARKER, "yes");
    }
    return new SetCopy(set, texts);
  }

  /** Reads only this host's files: its leaf certificates and copies of issued certificates. */
  public static SetCopy ofLeaves(PkiDirectory directory, CertificateSet set) {
    Path setDirectory = directory.root().resolve(set.directory());
    return PkiDirectoryLock.withLock(
        directory,
        () -> {
          Map<String, String> texts = new TreeMap<>();
          try (Stream<Path> files =
              Files.isDirectory(setDirectory) ? Files.walk(setDirectory) : Stream.empty()) {
            for (Path file : files.toList()) {
              String name = setDirectory.relativize(file).toString();
              if (LEAF.matcher(name).matches()) {
                texts.put(name, TextFiles.readPem(file));
              }
            }
          }
          return new SetCopy(set, texts);
        });
  }

  /** Returns whether the CA is external, so that its key is deliberately absent. */
  public boolean isSignedElsewhere() {
    return texts.containsKey(EXTERNAL_MARKER);
  }

  /** Returns the name of a required CA file that is missing; empty if the CA is complete. */
  public Optional<String> missing() {
    return (isSignedElsewhere() ? Stream.of("ca.crt") : Stream.of("ca.crt", "ca.key"))
        .filter(name -> !texts.containsKey(name))
        .findFirst();
  }

  /** Writes the files to a directory, skipping names that are not valid in a set. */
  public void writeTo(PkiDirectory directory) {
    AuthorityFiles caFiles = new AuthorityFiles(set, texts);
    PkiDirectoryLock.withLock(
        directory,
        () -> {
          if (caFiles.isPresent()) {
            caFiles.writeTo(directory);
          }
          if (isSignedElsewhere()) {
            new CaStore(directory).markExternal(set);
          }
          for (Map.Entry<String, String> one : texts.entrySet()) {
            if (LEAF.matcher(one.getKey()).matches()) {
              write(directory.caCertificate(set).resolveSibling(one.getKey()), one.getValue());
            }
          }
          return set;
        });
  }

  private static void write(Path file, String text) throws IOException {
    PkiFiles.createDirectories(file.resolveSibling("."));
    // A certificate file may also contain its key.
    if (text.contains("PRIVATE KEY")) {
      PkiFiles.writePrivate(file, text);
    } else {
      PkiFiles.writePublic(file, text);
    }
  }

  @Override
  public String toString() {
    return "SetCopy[" + set.directory() + "]";
  }
}
