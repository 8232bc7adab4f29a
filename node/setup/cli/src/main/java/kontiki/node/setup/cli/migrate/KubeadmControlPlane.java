package kontiki.node.setup.cli.migrate;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.cli.snapshot.SnapshotDownloader;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;

/**
 * The manifests of the control plane that is being migrated. That of etcd is absent if it is
 * external.
 */
record KubeadmControlPlane(
    StaticPodManifest apiServer,
    StaticPodManifest controllerManager,
    StaticPodManifest scheduler,
    Optional<StaticPodManifest> etcd) {

  static KubeadmControlPlane read(Path directory) throws IOException {
    return new KubeadmControlPlane(
        StaticPodManifest.read(directory, "kube-apiserver"),
        StaticPodManifest.read(directory, "kube-controller-manager"),
        StaticPodManifest.read(directory, "kube-scheduler"),
        StaticPodManifest.find(directory, "etcd"));
  }

  /** Throws if the kubelet still runs a component, whose later writes would be lost. */
  void requireStopped() throws IOException {
    for (StaticPodManifest manifest : List.of(apiServer, controllerManager, scheduler)) {
      if (manifest.isActive()) {
        throw new IOException(
            "the kubelet still runs %s: move the kube-apiserver, kube-controller-manager and kube-scheduler manifests to %s first, or use --check"
                .formatted(
                    manifest.file(),
                    manifest.file().resolveSibling("../" + StaticPodManifest.STOPPED).normalize()));
      }
    }
  }

  /** Saves a snapshot of the API server's etcd, with the API server's credentials. */
  void downloadSnapshot(Path file) throws IOException, InterruptedException {
    String servers = apiServer.required("etcd-servers");
    TlsIdentity identity =
        TlsIdentity.load(
            apiServer.requiredFile("etcd-certfile"),
            apiServer.requiredFile("etcd-keyfile"),
            apiServer.requiredFile("etcd-cafile"));
    List<String> failures = new ArrayList<>();
    for (String server : servers.split(",", -1)) {
      try (KvClient client =
          new KvClient(GrpcChannels.open(List.of(URI.create(server)), identity))) {
        // A snapshot is local to a member. A linearizable read proves that it has all writes.
        var _ =
            client.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("/")).build());
        SnapshotDownloader.download(client.channel(), file, (_, _) -> {});
        return;
      } catch (StatusRuntimeException failure) {
        failures.add(server + " (" + failure.getMessage() + ")");
        Files.deleteIfExists(file);
      }
    }
    throw new IOException(
        "cannot read etcd at " + String.join(", ", failures) + ": start it, or use --snapshot");
  }
}
