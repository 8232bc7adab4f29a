package kontiki.node.cri;

import io.grpc.Channel;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.TimeUnit;
import kontiki.node.cri.pb.ContentGrpc;
import kontiki.node.cri.pb.ReadContentRequest;

/** A client for containerd's content service, which shares the CRI socket. Stateless. */
final class ContainerdContentClient {
  private static final int MAX_IMAGE_CONFIG_BYTES = 1 << 20;

  private ContainerdContentClient() {}

  /** In containerd, an image's ID is the digest of its configuration. */
  static byte[] imageConfig(Channel channel, String imageId) {
    var request = ReadContentRequest.newBuilder().setDigest(imageId).build();

    ByteArrayOutputStream config = new ByteArrayOutputStream();
    ContentGrpc.newBlockingStub(channel)
        .withInterceptors(ContainerdSnapshotClient.criNamespace())
        .withDeadlineAfter(CriConnection.QUERY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .read(request)
        .forEachRemaining(chunk -> {
          if (config.size() + chunk.getData().size() > MAX_IMAGE_CONFIG_BYTES) {
            throw new CriException(
                CriException.Reason.FAILED, "the image's configuration is larger than 1 MiB");
          }
          config.writeBytes(chunk.getData().toByteArray());
        });
    return config.toByteArray();
  }
}
