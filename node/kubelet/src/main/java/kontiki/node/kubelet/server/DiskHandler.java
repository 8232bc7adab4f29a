package kontiki.node.kubelet.server;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.io.IOException;
import kontiki.node.kubelet.usage.DiskUsageReporter;
import kontiki.node.kubelet.volume.DeletedVolumeStore;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.node.kubelet.volume.NodeVolumeRecycler;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.RecycleResult;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import kontiki.pki.transport.HttpExchange;

/** Serves the requests for the volumes on this node's disk. Thread-safe. */
public record DiskHandler(
    NodeDiskDriver disks,
    DeletedVolumeStore deleted,
    NodeVolumeRecycler recycler,
    DiskUsageReporter reporter,
    VolumeMoveHandler moves) {
  private static final int MAX_BODY_BYTES = 1 << 20;

  private interface Step {
    /** Returns false if the step is not complete yet. */
    boolean run() throws IOException, InterruptedException;
  }

  /**
   * Handles the controllers' {@code DELETE /disks/HANDLE}, {@code PUT /disks/HANDLE/from/HANDLE},
   * {@code PUT /disks/HANDLE/restore/HANDLE}, {@code PUT /disks/HANDLE/move} and {@code PUT
   * /disks/recycle}.
   */
  void disk(HttpExchange exchange, String[] path) throws IOException, InterruptedException {
    boolean isPut = exchange.method().equals("PUT");
    byte[] body = exchange.body().readNBytes(MAX_BODY_BYTES);
    if (isPut && exchange.path().equals("/disks/recycle")) {
      PersistentVolume volume = kontiki.orchestrator.client.Json.read(body, PersistentVolume.class);
      exchange.respond(200, recycle(volume).body());
      return;
    } else if (isPut && path.length == 3 && NodeDisk.isHandle(path[1]) && path[2].equals("move")) {
      moves.sync(exchange, path[1], parse(body));
      return;
    } else if (path.length != (isPut ? 4 : 2)
        || !NodeDisk.isHandle(path[1])
        || !NodeDisk.isHandle(path[path.length - 1])) {
      throw KubeletServer.notFound(exchange);
    } else if (!isPut) {
      delete(path[1], parse(body));
    } else if (path[2].equals("from")) {
      run(() -> disks.copy(path[3], path[1]), "the copy is not complete yet");
    } else if (path[2].equals("restore")) {
      VolumeOwner owner = VolumeOwner.of(parse(body));
      run(() -> deleted.restore(path[3], path[1], owner), "a pod still uses the deleted volume");
    } else {
      throw KubeletServer.notFound(exchange);
    }
    exchange.respond(200, "ok");
  }

  private RecycleResult recycle(PersistentVolume volume) throws InterruptedException {
    try {
      return recycler
          .recycle(volume)
          .orElseThrow(
              () -> new KubeletHttpException(409, "the volume is not empty yet: retry later"));
    } catch (IOException failed) {
      throw new KubeletHttpException(422, String.valueOf(failed.getMessage()));
    }
  }

  /** Without an owner, no namespace could restore the data, so it is not kept. */
  private void delete(String handle, JsonObject request) throws IOException {
    VolumeOwner owner = VolumeOwner.of(request);
    if (!owner.namespaceUid().isEmpty()) {
      deleted.keep(handle, owner, request.integer("quotaBytes", Long.MAX_VALUE));
    }
    disks.delete(handle);
  }

  /**
   * Handles the API server's {@code GET /deletedvolumes}, {@code POST /deletedvolumes/HANDLE/purge}
   * and {@code POST /deletedvolumes/HANDLE/undo}. The parameter {@code namespaceUid} limits the
   * first two to a namespace.
   */
  void deletedVolumes(HttpExchange exchange, String[] path) throws IOException {
    String namespaceUid = exchange.query("namespaceUid").orElse("");
    JsonObject response;
    if (exchange.method().equals("GET") && path.length == 1) {
      JsonArray items = new JsonArray();
      items.addAll(deleted.list(namespaceUid));
      response = JsonObject.of("items", items);
    } else if (exchange.method().equals("POST") && path.length == 3 && path[2].equals("purge")) {
      response = JsonObject.of("purged", deleted.purge(path[1], namespaceUid));
    } else if (exchange.method().equals("POST") && path.length == 3 && path[2].equals("undo")) {
      response = JsonObject.of("undone", deleted.undo(path[1]));
    } else {
      throw KubeletServer.notFound(exchange);
    }
    KubeletServer.respondJson(exchange, Json.write(response));
  }

  /** Handles {@code GET /volumedisk}, which a restore requests before it changes anything. */
  void volumeDisk(HttpExchange exchange) throws IOException {
    if (!exchange.method().equals("GET") || !exchange.path().equals("/volumedisk")) {
      throw KubeletServer.notFound(exchange);
    }
    KubeletServer.respondJson(exchange, Json.write(reporter.volumeDisk().report().toJson()));
  }

  /** Handles the API server's {@code GET /diskusage}. With {@code all=true}, not only volumes. */
  void usage(HttpExchange exchange) throws IOException {
    if (!exchange.method().equals("GET") || !exchange.path().equals("/diskusage")) {
      throw KubeletServer.notFound(exchange);
    }
    boolean isAll = exchange.query("all").orElse("").equals("true");
    KubeletServer.respondJson(exchange, Json.write(reporter.report(isAll)));
  }

  private static JsonObject parse(byte[] body) {
    try {
      return body.length == 0 ? new JsonObject() : Json.parseObject(body);
    } catch (TreeSyntaxException invalid) {
      throw new KubeletHttpException(400, "the body is not a JSON object: " + invalid.getMessage());
    }
  }

  private static void run(Step step, String incomplete) throws InterruptedException {
    try {
      if (!step.run()) {
        throw new KubeletHttpException(409, incomplete + ": retry later");
      }
    } catch (IOException failed) {
      throw new KubeletHttpException(422, String.valueOf(failed.getMessage()));
    }
  }
}
