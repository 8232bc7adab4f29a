package kontiki.node.kubelet.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import kontiki.node.kubelet.move.MoveRefusedException;
import kontiki.node.kubelet.move.VolumeMoveAgent;
import kontiki.node.kubelet.move.VolumeSender;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.component.auth.RequestUser;
import kontiki.orchestrator.objects.volume.MoveReport;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.pki.transport.Duplex;
import kontiki.pki.transport.HttpExchange;

/** Serves the requests of a move. Thread-safe. */
public record VolumeMoveHandler(VolumeMoveAgent agent, InstantSource clock) {
  private static final String NODE_USER_PREFIX = "system:node:";

  /** Handles the controller's {@code PUT /disks/HANDLE/move}. */
  void sync(HttpExchange exchange, String handle, JsonObject request) {
    try {
      MoveReport report = agent.sync(handle, request.stringOrEmpty(MoveReport.SOURCE));
      KubeletServer.respondJson(exchange, Json.write(report));
    } catch (IOException | ApiException failed) {
      throw new KubeletHttpException(422, failed.toString());
    }
  }

  /**
   * Handles another node's {@code GET /volumecopy/HANDLE}. No role allows this request: the PV has
   * to name the node of the client's certificate as the target of its move.
   */
  void send(HttpExchange exchange, String[] path, RequestUser caller)
      throws IOException, InterruptedException {
    if (exchange.peerCertificates().isEmpty() || !caller.user().startsWith(NODE_USER_PREFIX)) {
      throw new KubeletHttpException(403, "Forbidden: only a node can copy a volume");
    }
    if (!exchange.method().equals("GET") || path.length != 2 || !NodeDisk.isHandle(path[1])) {
      throw KubeletServer.notFound(exchange);
    }
    boolean isLast = exchange.query("last").orElse("").equals("true");
    Path directory;
    try {
      directory =
          agent.directoryToSend(
              path[1],
              exchange.query("move").orElse(""),
              caller.user().substring(NODE_USER_PREFIX.length()),
              isLast);
    } catch (MoveRefusedException refused) {
      throw new KubeletHttpException(403, "Forbidden: the node " + refused.getMessage());
    } catch (ApiException failed) {
      throw new KubeletHttpException(503, "cannot read the PV: " + failed.getMessage());
    }
    Duplex connection = exchange.upgrade(VolumeSender.UPGRADE);
    VolumeSender.send(directory, isLast, clock.instant(), connection.in(), connection.out());
  }
}
