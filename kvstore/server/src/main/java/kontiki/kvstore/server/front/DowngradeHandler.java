package kontiki.kvstore.server.front;

import io.grpc.Status;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.DowngradeRequest;
import kontiki.kvstore.api.pb.DowngradeResponse;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.server.EtcdVersion;

/**
 * Handles Downgrade requests. Validates the target version as etcd does, then reports that this
 * server has a single storage format and nothing to prepare. Stateless.
 */
final class DowngradeHandler {
  private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+)(\\.\\d+)?([-+].*)?");

  private DowngradeHandler() {}

  /** Returns the response, or throws RefusedException or StatusRuntimeException. */
  static DowngradeResponse handle(DowngradeRequest request, ResponseHeader header) {
    return switch (request.getAction()) {
      case VALIDATE, ENABLE -> throw rejection(request.getVersion());
      // etcd also returns success when no downgrade is in progress.
      case CANCEL ->
          DowngradeResponse.newBuilder().setHeader(header).setVersion(clusterVersion()).build();
      case UNRECOGNIZED ->
          throw Status.UNKNOWN.withDescription("etcdserver: unknown method").asRuntimeException();
    };
  }

  private static RuntimeException rejection(String target) {
    Matcher version = VERSION.matcher(target);
    if (!version.matches()) {
      return new RefusedException(EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT);
    }
    String targetMinor = version.group(1) + "." + version.group(2);
    if (!targetMinor.equals(previousMinorVersion())) {
      return new RefusedException(EtcdError.INVALID_DOWNGRADE_TARGET_VERSION);
    }
    return Status.FAILED_PRECONDITION
        .withDescription(
            "this server has one storage format and does not support downgrades: to move to etcd "
                + targetMinor
                + ", save a snapshot and restore it there")
        .asRuntimeException();
  }

  private static String clusterVersion() {
    return EtcdVersion.CLUSTER.substring(0, EtcdVersion.CLUSTER.lastIndexOf('.'));
  }

  private static String previousMinorVersion() {
    String cluster = clusterVersion();
    int dot = cluster.indexOf('.');
    return cluster.substring(0, dot + 1) + (Integer.parseInt(cluster.substring(dot + 1)) - 1);
  }
}
