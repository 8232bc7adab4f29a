import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Rewrites the jars given as arguments with sorted entries and a fixed time, so that equal contents
 * give equal bytes. Leaves out native libraries: a package has those of its platform in run/native.
 */
final class JarNormalizer {
  private static final Pattern NATIVE = Pattern.compile(".*[.](so|dll|dylib|jnilib)");
  private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private JarNormalizer() {}

  public static void main(String[] jars) throws IOException {
    for (String jar : jars) {
      Path copy = Path.of(jar + ".new");
      try (ZipFile in = new ZipFile(jar);
          OutputStream file = new BufferedOutputStream(Files.newOutputStream(copy));
          ZipOutputStream out = new ZipOutputStream(file)) {
        for (String name : in.stream().map(ZipEntry::getName).sorted().toList()) {
          if (!NATIVE.matcher(name).matches()) {
            ZipEntry entry = new ZipEntry(name);
            entry.setTimeLocal(TIME);
            out.putNextEntry(entry);
            in.getInputStream(in.getEntry(name)).transferTo(out);
          }
        }
      }
      Files.move(copy, Path.of(jar), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
