package kontiki.orchestrator.cli.stream;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.objects.StartOnAttach;
import kontiki.pki.transport.streams.SpdyConnection;
import org.jspecify.annotations.Nullable;

/**
 * Connects the standard streams to the first container of a new pod, from the first byte, for
 * {@code ctl run} and {@code compose run}.
 *
 * @param pod as it was when the container was running or had exited
 */
public record ContainerStreams(
    CtlApiConnection session, CtlFetchedObject pod, ExitWaiter exit, Consumer<String> notices) {
  /** Waits for a limited time, and returns whether the container has exited. */
  public interface ExitWaiter {
    boolean await() throws InterruptedException;
  }

  /** Makes a pod or pod template wait for {@link #connect} before it starts its command. */
  public static void requestStartOnAttach(JsonObject pod) {
    pod.ensureObject("metadata").ensureObject("annotations").put(StartOnAttach.KEY, "true");
  }

  /**
   * Returns when the output has ended.
   *
   * @throws IOException if the output is incomplete or may be damaged
   */
  public void connect(boolean running) throws IOException, InterruptedException {
    boolean confirmed =
        pod.object("status").objects("conditions").stream()
            .anyMatch(condition -> StartOnAttach.KEY.equals(condition.string("type")));
    if (container().bool("tty") && running) {
      connectTerminal();
      return;
    }
    // Standard input is attached first, because the command may exit as soon as it starts.
    try (RemoteProcess input = container().bool("stdin") && running ? openInput() : null) {
      if (confirmed && running) {
        runAll(input, List.of(this::printOutput));
      } else {
        printLog(input, confirmed);
      }
    }
  }

  private JsonObject container() {
    return pod.object("spec").objects("containers").getFirst();
  }

  private String path(String subresource) {
    String name = ApiRequest.escape(container().string("name", ""));
    return pod.path() + "/" + subresource + "?container=" + name;
  }

  private @Nullable RemoteProcess openInput() throws IOException, InterruptedException {
    try {
      return RemoteProcess.openInput(session, path("attach"));
    } catch (IOException | ApiException e) {
      failUnlessExited(e);
      return null;
    }
  }

  private Outcome printOutput() throws IOException {
    try (SpdyConnection connection =
        session.upgrade(path("attach") + "&stdout=true&stderr=true", StartOnAttach.PROTOCOL)) {
      for (int open = 2; open > 0; ) {
        SpdyConnection.Data data = connection.read();
        if (data == null) {
          throw new IOException(
              "lost the connection to pod " + pod.name() + ", so the output is incomplete");
        }
        RemoteCommand.printStandard(data.content(), data.stream() == StartOnAttach.STDERR_STREAM);
        open -= data.last() ? 1 : 0;
      }
    }
    return Outcome.OUTPUT_PRINTED;
  }

  /** For the kubelets and container runtimes that cannot start a command on attach. */
  private void printLog(@Nullable RemoteProcess input, boolean confirmed)
      throws IOException, InterruptedException {
    if (!confirmed && !container().bool("tty")) {
      notices.accept(
          "Warning: this node cannot send the output directly, so it comes from the log, which"
              + " turns CRLF into LF and can drop very long output");
    }
    AtomicBoolean binary = new AtomicBoolean();
    List<String> streams = splitsStreams() ? List.of("Stdout", "Stderr") : List.of("All");
    runAll(
        input,
        streams.stream().<Callable<Outcome>>map(stream -> () -> printLog(stream, binary)).toList());
    if (binary.get()) {
      throw new IOException(
          "the output is binary, which the log can damage; use 'exec', or write it to a volume");
    }
  }

  /** A kubelet that knows the option refuses this combination. Others ignore the option. */
  private boolean splitsStreams() throws IOException {
    try (ApiTransport.Answer response =
        session.open(path("log") + "&stream=Stdout&tailLines=0", "*/*")) {
      if (response.status() < 300) {
        notices.accept("Warning: this node's kubelet merges standard error into standard output");
      }
      return response.status() >= 300;
    }
  }

  private Outcome printLog(String stream, AtomicBoolean binary) throws IOException {
    boolean isError = stream.equals("Stderr");
    try (ApiTransport.Answer response =
            session.stream(path("log") + "&follow=true&stream=" + stream, "*/*");
        InputStream log = response.body()) {
      byte[] buffer = new byte[32 << 10];
      for (int length = log.read(buffer); length >= 0; length = log.read(buffer)) {
        RemoteCommand.printStandard(Arrays.copyOf(buffer, length), isError);
        if (!isError && IntStream.range(0, length).anyMatch(i -> buffer[i] == 0)) {
          binary.set(true);
        }
      }
    }
    return Outcome.OUTPUT_PRINTED;
  }

  /** How the copying of a stream has ended. */
  private enum Outcome {
    INPUT_SENT,
    INPUT_DISCONNECTED,
    OUTPUT_PRINTED
  }

  /** Returns when the outputs have ended, or when any stream fails. */
  private void runAll(@Nullable RemoteProcess input, List<Callable<Outcome>> outputs)
      throws IOException, InterruptedException {
    var tasks = new ExecutorCompletionService<Outcome>(Thread::startVirtualThread);
    RemoteCommand sender = new RemoteCommand(System.in, (_, _) -> {});
    for (Callable<Outcome> output : outputs) {
      var _ = tasks.submit(output);
    }
    if (input != null) {
      var _ = tasks.submit(() -> sendInput(sender, input));
    }
    boolean disconnected = false;
    try {
      for (int open = outputs.size(); open > 0; ) {
        Outcome outcome = tasks.take().get();
        open -= outcome == Outcome.OUTPUT_PRINTED ? 1 : 0;
        disconnected |= outcome == Outcome.INPUT_DISCONNECTED;
      }
    } catch (ExecutionException e) {
      throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    }
    sender.checkInput();
    if (disconnected) {
      // To the command, a lost connection looks like the end of its input, so it may exit with 0.
      throw new IOException(
          "lost the connection to pod " + pod.name() + ", so its input may be incomplete");
    }
  }

  private Outcome sendInput(RemoteCommand sender, RemoteProcess input)
      throws IOException, InterruptedException {
    try {
      sender.run(input);
    } catch (RemoteProcess.RuntimeFailureException e) {
      failUnlessExited(e);
    } catch (IOException e) {
      return Outcome.INPUT_DISCONNECTED;
    }
    return Outcome.INPUT_SENT;
  }

  private void connectTerminal() throws IOException, InterruptedException {
    notices.accept("If you don't see a command prompt, try pressing enter.");
    boolean printedLog = false;
    // In this order no line is lost, but one that is written in between appears twice.
    try (RemoteProcess process = RemoteProcess.open(session, path("attach"), true, true)) {
      printEarlierOutput();
      printedLog = true;
      new RemoteCommand(true, true, notices).run(process);
    } catch (IOException | ApiException e) {
      failUnlessExited(e);
      if (!printedLog) {
        session.print(path("log"));
      }
    }
  }

  /** A user who may only attach gets the rest. */
  private void printEarlierOutput() throws IOException {
    try {
      session.print(path("log"));
    } catch (ApiException failed) {
      notices.accept("cannot read the output so far: " + failed.getMessage());
    }
  }

  /** Attaching fails if the container has just exited. */
  private void failUnlessExited(Exception failure) throws IOException, InterruptedException {
    if ((failure instanceof ApiException refused && refused.isForbidden()) || !exit.await()) {
      throw new IOException(
          "cannot attach to pod " + pod.name() + ": " + failure.getMessage(), failure);
    }
  }
}
