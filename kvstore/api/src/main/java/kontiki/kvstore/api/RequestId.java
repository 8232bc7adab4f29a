package kontiki.kvstore.api;

import io.grpc.Metadata;

/**
 * The ID that traces a request across components. Clients of the store may send it as gRPC
 * metadata, and the store prints it in its request log. It is informational and never affects
 * behavior.
 */
public final class RequestId {
  public static final Metadata.Key<String> KEY =
      Metadata.Key.of("kontiki-request-id", Metadata.ASCII_STRING_MARSHALLER);

  /** The maximum length in characters, the same as for a Kubernetes audit ID. */
  public static final int MAX_LENGTH = 64;

  private RequestId() {}

  /** Returns whether a client-supplied ID is safe to log: short, printable and without spaces. */
  public static boolean isUsable(String id) {
    return !id.isEmpty()
        && id.length() <= MAX_LENGTH
        && id.chars().allMatch(c -> c > ' ' && c < 0x7f);
  }
}
