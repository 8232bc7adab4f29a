package kontiki.node.csi;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.function.Supplier;

/** Invokes gRPC calls on a channel and translates their failures to {@link CsiException}. */
record CsiCallInvoker(ManagedChannel channel) {
  <T> T invoke(Supplier<T> call) throws CsiException {
    try {
      return call.get();
    } catch (StatusRuntimeException failure) {
      // Make the next call reconnect immediately instead of backing off.
      channel.resetConnectBackoff();
      String text = failure.getStatus().getDescription();
      String code = failure.getStatus().getCode().toString();
      throw new CsiException(
          failure.getStatus().getCode(), text == null ? code : code + ": " + text);
    }
  }
}
