package kontiki.orchestrator.dashboard.stream;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.stream.RemoteProcess;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.transport.streams.WebSocketConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shell in a container, connected to the page. containerd leaves a shell running when its
 * client disconnects, so the shell first prints its PID, and a second exec sends it SIGHUP. Single
 * use.
 */
final class TerminalSession {
  private static final Logger LOG = LoggerFactory.getLogger(TerminalSession.class);
  private static final String START_SHELL =
      "printf '%s;' $$; export TERM=xterm-256color; command -v bash >/dev/null && exec bash; exec"
          + " sh";
  private static final Pattern PID = Pattern.compile("([1-9][0-9]{0,8});");

  /** The kernel stores each dimension of a TTY in 16 bits. */
  private static final int MAX_DIMENSION = 0xffff;

  /** Limits the output to 2 MB/s, because a browser buffers all that the page cannot draw. */
  private static final long NANOS_PER_OUTPUT_BYTE = 500;

  private final CtlApiConnection api;
  private final CtlFetchedObject pod;
  private final String container;
  private final WebSocketConnection page;
  private boolean started;
  private String pid = "";

  TerminalSession(
      CtlApiConnection api, CtlFetchedObject pod, String container, WebSocketConnection page) {
    this.api = api;
    this.pod = pod;
    this.container = container;
    this.page = page;
  }

  /** Returns the shell's exit code, or throws ApiException. */
  int run() {
    try (RemoteProcess shell = exec(START_SHELL, true)) {
      return shell.waitFor((output, _) -> send(started ? output : start(shell, output)));
    } catch (RemoteProcess.RuntimeFailureException failed) {
      throw new ApiException(
          400,
          "NoShell",
          "cannot run a shell in this container. If its image has no sh, use 'kubectl debug' to add"
              + " a container that has one. The container runtime reported: "
              + failed.getMessage());
    } catch (IOException lost) {
      if (!pid.isEmpty()) {
        Thread.startVirtualThread(this::sendSighup);
      }
      throw new ApiException(
          0, ApiException.UNREACHABLE, "the terminal's connection failed: " + lost.getMessage());
    }
  }

  private RemoteProcess exec(String script, boolean interactive) throws IOException {
    String path = RemoteProcess.execPath(pod, container, List.of("sh", "-c", script));
    return RemoteProcess.open(api, path, interactive, interactive);
  }

  /** Removes the PID from the first output. Input starts only now, so no echo can precede it. */
  private byte[] start(RemoteProcess shell, byte[] output) {
    started = true;
    Thread.startVirtualThread(() -> forwardInput(shell));
    Matcher prefix = PID.matcher(new String(output, StandardCharsets.ISO_8859_1));
    if (!prefix.lookingAt()) {
      return output;
    }
    pid = prefix.group(1);
    return Arrays.copyOfRange(output, prefix.end(), output.length);
  }

  private void send(byte[] output) throws IOException {
    page.send(output);
    LockSupport.parkNanos(output.length * NANOS_PER_OUTPUT_BYTE);
  }

  /** Closes the shell's connection when the page closes the socket, or sends an invalid size. */
  private void forwardInput(RemoteProcess shell) {
    try (shell) {
      for (var part = page.read(); part != null; part = page.read()) {
        if (page.lastPartWasText()) {
          JsonObject size = Json.parseObject(part.content());
          shell.resize(dimension(size, "columns"), dimension(size, "rows"));
        } else {
          shell.write(part.content());
        }
      }
    } catch (IOException | TreeSyntaxException e) {
      LOG.debug("stopped forwarding terminal input cause={}", e.getClass().getSimpleName());
    }
  }

  private static int dimension(JsonObject size, String name) {
    return Math.clamp(size.integer(name, 1), 1, MAX_DIMENSION);
  }

  private void sendSighup() {
    try (RemoteProcess kill = exec("kill -HUP " + pid, false)) {
      LOG.debug("sent SIGHUP to a shell pod={} code={}", pod.name(), kill.waitFor((_, _) -> {}));
    } catch (IOException | ApiException e) {
      LOG.warn("a shell may still be running pod={} cause={}", pod.name(), e.getMessage());
    }
  }
}
