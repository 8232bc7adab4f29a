package kontiki.node.kubelet.image;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.base.process.CommandRunner;

/** Finds the host libraries that a dynamically linked program needs. */
final class SharedLibraryFinder {
  private static final Pattern LIBRARY = Pattern.compile("(?m)(?:^\\s*|=> )(/\\S+) \\(0x");

  private SharedLibraryFinder() {}

  /** Returns the program's loader and libraries, sorted; empty if it is statically linked. */
  static List<Path> of(Path program) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("ldd", program.toString());
    builder.environment().keySet().removeIf(name -> name.startsWith("LD_"));
    String output = CommandRunner.tryRun(builder, "", CommandRunner.TIMEOUT).output();
    return LIBRARY
        .matcher(output)
        .results()
        .map(found -> Path.of(found.group(1)))
        .sorted()
        .toList();
  }
}
