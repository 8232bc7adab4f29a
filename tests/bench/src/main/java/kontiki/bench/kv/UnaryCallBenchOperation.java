package kontiki.bench.kv;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Base class for benchmark operations that make one unary call. The callback runs on the
 * connection's event loop, so no thread blocks or is woken. Calls have no deadline, which would
 * cost a timer each; the round cancels calls that hang.
 */
abstract class UnaryCallBenchOperation<Q, R> implements BenchOperation {
  /** Runs callbacks directly on the event loop. */
  static final CallOptions OPTIONS =
      CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor());

  private final Channel channel;
  private final MethodDescriptor<Q, R> method;
  private volatile @Nullable ClientCall<Q, R> call;

  UnaryCallBenchOperation(Channel channel, MethodDescriptor<Q, R> method) {
    this.channel = channel;
    this.method = method;
  }

  /** Returns the next request to send. */
  abstract Q nextRequest();

  /** Handles the response and returns the size of the keys and values written or read. */
  abstract long onResponse(R response);

  /** Returns an error code if the response is incorrect, or null otherwise. */
  @Nullable String validate(R response) {
    return null;
  }

  @Override
  public void send(Callback callback) {
    Q message = nextRequest();
    var current = channel.newCall(method, OPTIONS);
    call = current;
    current.start(new Listener(callback), new Metadata());
    current.request(2);
    current.sendMessage(message);
    current.halfClose();
  }

  @Override
  public void cancel() {
    var current = call;
    if (current != null) {
      current.cancel("the round is over", null);
    }
  }

  private final class Listener extends ClientCall.Listener<R> {
    private final Callback callback;
    private @Nullable R response;

    Listener(Callback callback) {
      this.callback = callback;
    }

    @Override
    public void onMessage(R message) {
      response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      R message = response;
      if (!status.isOk()) {
        callback.failed(status.getCode().name());
      } else if (message == null) {
        callback.failed("NO_ANSWER");
      } else {
        String errorCode = validate(message);
        if (errorCode == null) {
          callback.done(onResponse(message));
        } else {
          callback.failed(errorCode);
        }
      }
    }
  }
}
