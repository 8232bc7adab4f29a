package kontiki.chaos.kubernetes;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.base.process.CommandRunner;
import kontiki.base.time.Poller;

/**
 * Lowers a limit of one process below what it already uses. Closing the result restores the limit.
 * Nothing of the host is used up.
 */
final class ProcessLimits {
  private static final Path CGROUPS = Path.of("/sys/fs/cgroup");
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(30);

  private ProcessLimits() {}

  /** Lets the process keep its file descriptors, but open no new one. */
  static Closeable exhaustFileDescriptors(long pid) throws IOException {
    String process = "--pid=" + pid;
    String before =
        CommandRunner.run("prlimit", process, "--nofile", "--output=SOFT", "--noheadings").strip();
    // The three standard streams fill this limit.
    var _ = CommandRunner.run("prlimit", process, "--nofile=3:");
    return () -> {
      var result =
          CommandRunner.tryRun("", List.of("prlimit", process, "--nofile=" + before + ":"));
      if (!result.isSuccess() && isAlive(pid)) {
        throw new IOException(
            "cannot restore the limit of process " + pid + ": " + result.errors());
      }
    };
  }

  /** Moves the process into a new cgroup in which it can start no thread and no process. */
  static Closeable exhaustPids(long pid) throws IOException {
    boolean isV1 = Files.exists(CGROUPS.resolve("pids/cgroup.procs"));
    Path hierarchy = isV1 ? CGROUPS.resolve("pids") : CGROUPS;
    String controller = isV1 ? ":pids:/" : "0::/";
    Path original =
        Files.readAllLines(Path.of("/proc/" + pid + "/cgroup")).stream()
            .filter(line -> line.contains(controller))
            .map(line -> hierarchy.resolve(line.substring(line.indexOf('/') + 1)))
            .findFirst()
            .orElseThrow(() -> new IOException("this host has no cgroup controller for PIDs"));
    Path limited = Files.createDirectory(hierarchy.resolve("chaos-pids-" + pid));
    Thread hook = new Thread(() -> removeAtExit(limited, original), "remove-cgroup");
    Runtime.getRuntime().addShutdownHook(hook);
    Files.writeString(limited.resolve("pids.max"), "0");
    move(pid, limited);
    return () -> {
      remove(limited, original);
      Runtime.getRuntime().removeShutdownHook(hook);
    };
  }

  private static void removeAtExit(Path limited, Path original) {
    try {
      remove(limited, original);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A process that is exiting cannot be moved, and keeps the cgroup busy for a moment. */
  private static void remove(Path limited, Path original) throws IOException {
    boolean isRemoved =
        Poller.until(
            CLEANUP_TIMEOUT,
            () -> {
              for (String pid : Files.readAllLines(limited.resolve("cgroup.procs"))) {
                move(Long.parseLong(pid), original);
              }
              return limited.toFile().delete();
            });
    if (!isRemoved) {
      throw new IOException("cannot remove the cgroup " + limited);
    }
  }

  private static void move(long pid, Path cgroup) throws IOException {
    try {
      Files.writeString(cgroup.resolve("cgroup.procs"), Long.toString(pid));
    } catch (IOException e) {
      if (isAlive(pid)) {
        throw e;
      }
    }
  }

  private static boolean isAlive(long pid) {
    return ProcessHandle.of(pid).isPresent();
  }
}
