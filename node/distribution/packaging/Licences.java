import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Collects the licences of libraries: {@code Licences COPYRIGHT JARS TEXTS}. Texts in a jar go into
 * a folder of its name; a jar without any must be named in a line of {@code Files:} of COPYRIGHT.
 * Kontiki's own jars need none, but the dashboard's holds those of xterm.js and CodeMirror.
 */
class Licences {
  private static final Pattern OURS =
      Pattern.compile("(kvstore|pki|orchestrator|node|tests)-.*");

  private static final Pattern TEXT =
      Pattern.compile("META-INF/.*(LICEN[SC]E|NOTICE|COPYING)[^/]*", Pattern.CASE_INSENSITIVE);

  public static void main(String[] arguments) throws IOException {
    List<Pattern> named =
        Pattern.compile("^Files:((?:.*\n)(?: .*\n)*)", Pattern.MULTILINE)
            .matcher(Files.readString(Path.of(arguments[0])))
            .results()
            .flatMap(files -> Arrays.stream(files.group(1).strip().split("\\s+")))
            .map(name -> Pattern.compile(name.replace("+", "\\+").replace("*", ".*")))
            .toList();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(arguments[1]), "*.jar")) {
      for (Path jar : jars) {
        String name = jar.getFileName().toString().replaceFirst("(-[0-9].*)?[.]jar$", "");
        if (!extract(jar, Path.of(arguments[2], name))
            && !OURS.matcher(name).matches()
            && named.stream().noneMatch(pattern -> pattern.matcher(name).matches())) {
          throw new IOException(
              jar + " holds no licence: add it to " + arguments[0] + ", with what its pom says");
        }
      }
    }
  }

  private static boolean extract(Path jar, Path folder) throws IOException {
    boolean found = false;
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (!entry.isDirectory() && TEXT.matcher(entry.getName()).matches()) {
          Path text = folder.resolve(entry.getName().substring("META-INF/".length()));
          Files.createDirectories(text.getParent());
          Files.copy(zip.getInputStream(entry), text, StandardCopyOption.REPLACE_EXISTING);
          found |= !entry.getName().toUpperCase().contains("NOTICE");
        }
      }
    }
    return found;
  }
}
