package kontiki.node.cri;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files in which container runtimes store the CNI result of each sandbox. */
public final class CniResults {
  /** All runtimes of a host share this directory. */
  public static final Path DIRECTORY = Path.of("/var/lib/cni/results");

  private CniResults() {}

  /**
   * Deletes a sandbox's files that a full disk or a power loss has cut short. containerd can never
   * stop a sandbox that has such a file, but can stop one that has none.
   *
   * @return whether there was such a file
   */
  private static boolean deleteIncomplete(String sandboxId) throws IOException {
    boolean found = false;
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(
            DIRECTORY, file -> file.getFileName().toString().contains("-" + sandboxId + "-"))) {
      for (Path file : files) {
        if (!Files.readString(file, ISO_8859_1).endsWith("}")) {
          found |= Files.deleteIfExists(file);
        }
      }
    }
    return found;
  }

  /** Makes a call that tears down a sandbox's network, and repeats it if a file was in its way. */
  static void tearDown(String sandboxId, Runnable call) {
    try {
      call.run();
    } catch (CriException failure) {
      try {
        if (!Files.isDirectory(DIRECTORY) || !deleteIncomplete(sandboxId)) {
          throw failure;
        }
      } catch (IOException unreadable) {
        failure.addSuppressed(unreadable);
        throw failure;
      }
      call.run();
    }
  }
}
