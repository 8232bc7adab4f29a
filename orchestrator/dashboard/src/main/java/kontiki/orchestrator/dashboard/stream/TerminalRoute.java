package kontiki.orchestrator.dashboard.stream;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.stream.LogTarget;
import kontiki.orchestrator.cli.stream.PodFinder;
import kontiki.orchestrator.cli.stream.RemoteProcess;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Target;
import kontiki.orchestrator.dashboard.server.Parameters;
import kontiki.orchestrator.dashboard.server.ResponseJson;
import kontiki.orchestrator.dashboard.server.Route;
import kontiki.pki.transport.streams.WebSocketConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the page to a shell in a container, until the shell exits or the page closes the socket.
 * Thread-safe.
 */
public final class TerminalRoute implements Route.SocketHandler {
  private static final Logger LOG = LoggerFactory.getLogger(TerminalRoute.class);
  private static final List<String> SHELL =
      List.of(
          "sh",
          "-c",
          "export TERM=xterm-256color; command -v bash >/dev/null && exec bash; exec sh");

  /** The kernel stores each dimension of a TTY in 16 bits. */
  private static final int MAX_DIMENSION = 0xffff;

  /** Limits the output to 2 MB/s, because a browser buffers all that the page cannot draw. */
  private static final long NANOS_PER_OUTPUT_BYTE = 500;

  private final ClusterAccess cluster;

  public TerminalRoute(ClusterAccess cluster) {
    this.cluster = cluster;
  }

  @Override
  public void serve(Parameters parameters, WebSocketConnection page)
      throws IOException, InterruptedException {
    CtlFetchedObject pod = pod(cluster.resources().target(parameters));
    String container = parameters.text("container");
    if (container.isEmpty()) {
      container = PodFinder.defaultContainer(pod, _ -> {});
    }
    int code = runShell(RemoteProcess.execPath(pod, container, SHELL), page);
    page.sendText(ResponseJson.write(Map.of("type", "exit", "code", code)));
  }

  private CtlFetchedObject pod(Target target) throws InterruptedException {
    CtlFetchedObject object =
        new LogTarget(target.resource(), target.namespace(), target.name()).get(cluster.api());
    try {
      CtlFetchedObject pod = PodFinder.pod(cluster.api(), object);
      PodFinder.requireNotCompleted(pod);
      return pod;
    } catch (IllegalStateException notRunning) {
      throw new IllegalArgumentException(notRunning.getMessage(), notRunning);
    }
  }

  private int runShell(String path, WebSocketConnection page) {
    try (RemoteProcess shell = RemoteProcess.open(cluster.api(), path, true, true)) {
      Thread.startVirtualThread(() -> forwardInput(page, shell));
      return shell.waitFor((output, _) -> {
        page.send(output);
        LockSupport.parkNanos(output.length * NANOS_PER_OUTPUT_BYTE);
      });
    } catch (RemoteProcess.RuntimeFailureException failed) {
      throw new ApiException(
          400,
          "NoShell",
          "cannot run a shell in this container. If its image has no sh, use 'kubectl debug' to add"
              + " a container that has one. The container runtime reported: "
              + failed.getMessage());
    } catch (IOException lost) {
      throw new ApiException(
          0, ApiException.UNREACHABLE, "the terminal's connection failed: " + lost.getMessage());
    }
  }

  /** Closes the shell's connection when the page closes the socket, or sends an invalid size. */
  private static void forwardInput(WebSocketConnection page, RemoteProcess shell) {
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
}
