package kontiki.node.kubelet.move;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.base.process.CommandRunner;
import kontiki.base.process.Distribution;

/** Runs the two ends of rsync on a connection of our own. Stateless. */
final class Rsync {
  /** A daemon, because that confines itself to the volume, whose links a pod controls. */
  private static final String SENDER =
      """
      exec rsync --server --daemon --config=/dev/fd/3 . 3<<END
      log file = /dev/null
      reverse lookup = no
      [volume]
      path = %DIRECTORY%
      use chroot = yes
      read only = yes
      uid = 0
      gid = 0
      numeric ids = yes
      munge symlinks = no
      END
      """;

  /**
   * Its remote shell only relays our standard input and output. All of its processes inherit a lock
   * on the directory, which {@link #awaitEarlierReceivers} waits for.
   */
  private static final String RECEIVER =
      """
      exec 9<"$DIRECTORY" 3<&0 4>&1 1>&2 </dev/null
      flock 9 && exec rsync --archive --hard-links --acls --xattrs $HOLES --numeric-ids --delete \\
        --inplace --modify-window=-1 --timeout=600 --blocking-io \\
        --rsh "sh -c 'exec 5<&0; cat <&5 >&4 & exec cat <&3' sh" node::volume/ "$DIRECTORY/"
      """;

  private static final int MAX_ERROR_BYTES = 2000;
  private static final int BUFFER_BYTES = 64 << 10;

  /** How long rsync may take to exit after its connection has closed. */
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

  private Rsync() {}

  /** Receives the size of each piece of data that arrives. An exception stops the copy. */
  interface Listener {
    void received(int bytes) throws IOException;
  }

  static void requireInstalled() throws MoveRefusedException {
    try {
      var _ = CommandRunner.run("rsync", "--version");
    } catch (IOException missing) {
      throw new MoveRefusedException("needs rsync: " + Distribution.local().installAdvice("rsync"));
    }
  }

  /** Waits for the processes that a cancelled pass or a killed kubelet has left. */
  static void awaitEarlierReceivers(Path directory) throws IOException {
    var _ = CommandRunner.run("flock", directory.toString(), "true");
  }

  /** Runs a command for this, because a thread cannot be interrupted in the system call. */
  static void syncFilesystem(Path directory) throws IOException {
    CommandRunner.Result result =
        CommandRunner.tryRun(
            new ProcessBuilder("sync", "-f", directory.toString()), "", Duration.ofHours(1));
    if (!result.isSuccess()) {
      throw new IOException("cannot write the files to disk: " + result.firstError());
    }
  }

  static CommandRunner.Result send(Path directory, InputStream in, OutputStream out)
      throws IOException, InterruptedException {
    return run(command(SENDER, directory), in, out, _ -> {});
  }

  /**
   * @param hasHoles makes holes of all zeros, which costs time and gives up space that a database
   *     has reserved
   */
  static CommandRunner.Result receive(
      Path directory, boolean hasHoles, InputStream in, OutputStream out, Listener listener)
      throws IOException, InterruptedException {
    ProcessBuilder builder = command(RECEIVER, directory);
    builder.environment().put("HOLES", hasHoles ? "--sparse" : "");
    return run(builder, in, out, listener);
  }

  private static ProcessBuilder command(String script, Path directory) {
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", script);
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().put("DIRECTORY", directory.toString());
    return builder;
  }

  /** The caller closes the connection afterwards, which ends the threads that still wait on it. */
  private static CommandRunner.Result run(
      ProcessBuilder builder, InputStream in, OutputStream out, Listener listener)
      throws IOException, InterruptedException {
    Process process = builder.start();
    try {
      Future<String> errors = inBackground(() -> readStart(process.getErrorStream()));
      Future<?> input =
          inBackground(() -> {
            try (OutputStream toProcess = process.getOutputStream()) {
              return relay(in, toProcess, listener);
            }
          });
      Future<?> output = inBackground(() -> relay(process.getInputStream(), out, _ -> {}));
      int code = awaitExit(process, output);
      if (input.state() == Future.State.FAILED
          && input.exceptionNow() instanceof MoveRefusedException refused) {
        throw refused;
      }
      return new CommandRunner.Result(
          code, "", errors.get(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    } catch (ExecutionException | TimeoutException failure) {
      throw new IOException("rsync has failed: " + failure.getCause(), failure);
    } finally {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** The sender's last bytes must be on their way before the caller closes the connection. */
  private static int awaitExit(Process process, Future<?> output)
      throws InterruptedException, ExecutionException {
    while (!process.waitFor(Duration.ofSeconds(1))) {
      if (output.state() == Future.State.FAILED) {
        output.get();
      }
    }
    if (process.exitValue() == 0) {
      output.get();
    }
    return process.exitValue();
  }

  private static String readStart(InputStream in) throws IOException {
    byte[] start = in.readNBytes(MAX_ERROR_BYTES);
    in.transferTo(OutputStream.nullOutputStream());
    return new String(start, StandardCharsets.UTF_8);
  }

  private static long relay(InputStream from, OutputStream to, Listener listener)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long total = 0;
    for (int length = from.read(buffer); length >= 0; length = from.read(buffer)) {
      listener.received(length);
      to.write(buffer, 0, length);
      to.flush();
      total += length;
    }
    return total;
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    // A virtual thread would block its carrier thread on a pipe.
    Thread.ofPlatform().daemon().name("rsync").start(task);
    return task;
  }
}
