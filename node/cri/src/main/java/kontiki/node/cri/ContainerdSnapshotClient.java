package kontiki.node.cri;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.cri.pb.ListSnapshotsRequest;
import kontiki.node.cri.pb.SnapshotInfo;
import kontiki.node.cri.pb.SnapshotMounts;
import kontiki.node.cri.pb.SnapshotRequest;
import kontiki.node.cri.pb.SnapshotUsage;
import kontiki.node.cri.pb.SnapshotsGrpc;
import kontiki.node.cri.pb.ViewSnapshotRequest;

/**
 * A client for containerd's snapshots service, which shares the CRI socket and gives access to
 * image files. Other container runtimes do not have this service. Thread-safe.
 */
final class ContainerdSnapshotClient {
  /** The containerd namespace that the CRI plugin uses. */
  private static final String NAMESPACE = "k8s.io";

  /** Protects a snapshot and its parents from garbage collection. */
  private static final String GC_ROOT_LABEL = "containerd.io/gc.root";

  /** An image filesystem's directory name is this prefix followed by the snapshotter's name. */
  private static final String SNAPSHOTTER_DIR_PREFIX = "io.containerd.snapshotter.v1.";

  private static final Pattern CHAIN_ID =
      Pattern.compile("\"chainID\"\\s*:\\s*\"([a-z0-9]+:[0-9a-f]+)\"");

  private final SnapshotsGrpc.SnapshotsBlockingStub stub;

  ContainerdSnapshotClient(ManagedChannel channel) {
    this.stub = SnapshotsGrpc.newBlockingStub(channel).withInterceptors(criNamespace());
  }

  /** Directs calls of containerd's own services to the namespace that its CRI plugin uses. */
  static ClientInterceptor criNamespace() {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("containerd-namespace", Metadata.ASCII_STRING_MARSHALLER), NAMESPACE);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** Derives the snapshotter's name from the image filesystems that the runtime reports. */
  static String snapshotter(List<FilesystemUsage> filesystems) {
    return filesystems.stream()
        .map(filesystem -> Path.of(filesystem.getFsId().getMountpoint()).getFileName())
        .filter(name -> name != null && name.toString().startsWith(SNAPSHOTTER_DIR_PREFIX))
        .map(name -> name.toString().substring(SNAPSHOTTER_DIR_PREFIX.length()))
        .findFirst()
        .orElseThrow(ContainerdSnapshotClient::unsupported);
  }

  /** Returns the chain ID of an image's top layer, from containerd's verbose image info. */
  static String chainId(String imageInfo) {
    Matcher found = CHAIN_ID.matcher(imageInfo);
    if (!found.find()) {
      throw unsupported();
    }
    return found.group(1);
  }

  private static CriException unsupported() {
    return new CriException(
        CriException.Reason.UNIMPLEMENTED,
        "the container runtime does not support mounting images");
  }

  /** Returns the mounts of a read-only view of a layer and its parents. */
  List<ImageMount> getOrCreateView(String snapshotter, String key, String layer) {
    try {
      return mounts(stubWithDeadline().mounts(request(snapshotter, key)));
    } catch (StatusRuntimeException failure) {
      if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw failure;
      }
    }
    return mounts(
        stubWithDeadline()
            .view(
                ViewSnapshotRequest.newBuilder()
                    .setSnapshotter(snapshotter)
                    .setKey(key)
                    .setParent(layer)
                    .putLabels(GC_ROOT_LABEL, "kontiki")
                    .build()));
  }

  /** Returns the size of each layer that is being unpacked, by snapshot name. */
  Map<String, SnapshotUsage> unpackingLayers(String snapshotter) {
    Map<String, SnapshotUsage> sizes = new HashMap<>();
    stubWithDeadline()
        .list(
            ListSnapshotsRequest.newBuilder()
                .setSnapshotter(snapshotter)
                .addFilters("name~=\"^extract-\"")
                .build())
        .forEachRemaining(batch -> {
          for (SnapshotInfo layer : batch.getInfoList()) {
            sizes.put(
                layer.getName(), stubWithDeadline().usage(request(snapshotter, layer.getName())));
          }
        });
    return sizes;
  }

  void release(String snapshotter, String key) {
    var _ = stubWithDeadline().remove(request(snapshotter, key));
  }

  private SnapshotsGrpc.SnapshotsBlockingStub stubWithDeadline() {
    return stub.withDeadlineAfter(CriConnection.QUERY_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static SnapshotRequest request(String snapshotter, String key) {
    return SnapshotRequest.newBuilder().setSnapshotter(snapshotter).setKey(key).build();
  }

  private static List<ImageMount> mounts(SnapshotMounts response) {
    return response.getMountsList().stream()
        .map(mount -> new ImageMount(mount.getType(), mount.getSource(), mount.getOptionsList()))
        .toList();
  }
}
