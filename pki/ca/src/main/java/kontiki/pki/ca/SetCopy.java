package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Files of one set on their way to another directory, as texts by name. Immutable.
 *
 * @param texts by the names of {@link AuthorityFiles}; others by their paths in the set's folder
 */
public record SetCopy(CertificateSet set, Map<String, String> texts) {
  private static final String ELSEWHERE = "ca.elsewhere";

  /** Leaves with their keys, and what was issued for others. None leads out of the folder. */
  private static final Pattern LEAF =
      Pattern.compile("(?!(next-)?ca\\.(crt|key)$)(issued/)?[^/.][^/]*\\.(crt|key)");

  public SetCopy {
    texts = Map.copyOf(texts);
  }

  /** What all control planes have in common: the authority, and whether its key is elsewhere. */
  public static SetCopy ofAuthority(PkiDirectory directory, CertificateSet set) {
    Map<String, String> texts = new TreeMap<>(AuthorityFiles.read(directory, set).texts());
    if (new Authorities(directory).isElsewhere(set)) {
      texts.put(ELSEWHERE, "yes");
    }
    return new SetCopy(set, texts);
  }

  /** What one machine has for itself: its leaves, and its copies of what it issued for others. */
  public static SetCopy ofLeaves(PkiDirectory directory, CertificateSet set) {
    Path folder = directory.root().resolve(set.directory());
    return directory.change(() -> {
      Map<String, String> texts = new TreeMap<>();
      try (Stream<Path> files = Files.isDirectory(folder) ? Files.walk(folder) : Stream.empty()) {
        for (Path file : files.toList()) {
          String name = folder.relativize(file).toString();
          if (LEAF.matcher(name).matches()) {
            texts.put(name, PkiFiles.read(file));
          }
        }
      }
      return new SetCopy(set, texts);
    });
  }

  /** Whether the key of the authority is not among them, on purpose. */
  public boolean isSignedElsewhere() {
    return texts.containsKey(ELSEWHERE);
  }

  /** A file without which the authority is of no use; empty if it is whole. */
  public Optional<String> missing() {
    return (isSignedElsewhere() ? Stream.of("ca.crt") : Stream.of("ca.crt", "ca.key"))
        .filter(name -> !texts.containsKey(name))
        .findFirst();
  }

  /** Puts them into a directory. Names that no set has are left out. */
  public void writeTo(PkiDirectory directory) {
    AuthorityFiles authority = new AuthorityFiles(set, texts);
    var unused =
        directory.change(() -> {
          if (authority.isPresent()) {
            authority.writeTo(directory);
          }
          if (isSignedElsewhere()) {
            new Authorities(directory).keepElsewhere(set);
          }
          for (Map.Entry<String, String> one : texts.entrySet()) {
            if (LEAF.matcher(one.getKey()).matches()) {
              write(directory.authority(set).resolveSibling(one.getKey()), one.getValue());
            }
          }
          return set;
        });
  }

  private static void write(Path file, String text) throws IOException {
    PkiFiles.makeDirectory(file.resolveSibling("."));
    // A certificate and its key may be one text.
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
