package kontiki.kvstore.server.parity;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.pb.WatchResponse;

/** A bidirectional stream. Responses are queued until the script reads them. */
final class BidiStream<Q, R> implements StreamObserver<R> {
  private static final int TIMEOUT_SECONDS = 60;

  private final ScriptSession session;
  private final MethodDescriptor<Q, R> method;
  private final ClientCall<Q, R> call;
  private final StreamObserver<Q> requests;
  private final BlockingQueue<Object> responses = new LinkedBlockingQueue<>();
  private String sent = "";

  private BidiStream(ScriptSession session, Channel channel, MethodDescriptor<Q, R> method) {
    this.session = session;
    this.method = method;
    this.call = channel.newCall(method, CallOptions.DEFAULT);
    this.requests = ClientCalls.asyncBidiStreamingCall(call, this);
  }

  static <Q, R> BidiStream<Q, R> open(
      ScriptSession session, Channel channel, MethodDescriptor<Q, R> method) {
    return new BidiStream<>(session, channel, method);
  }

  /**
   * @param request the request in protobuf text format
   */
  BidiStream<Q, R> send(String request) {
    sent = request;
    requests.onNext(RpcRegistry.request(method, request));
    return this;
  }

  void halfClose() {
    sent = "end";
    requests.onCompleted();
  }

  /** Records the next response, or the stream's final status. */
  void receive(String... hidden) {
    session.record(sent, text(next(), hidden));
    sent = "then";
  }

  /**
   * Records the given number of watch events, without headers and however they are split into
   * responses.
   */
  void events(int count) {
    StringBuilder events = new StringBuilder();
    int left = count;
    while (left > 0) {
      WatchResponse response = (WatchResponse) message();
      left -= response.getEventsCount();
      response
          .getEventsList()
          .forEach(event -> events.append(ResponseFormatter.text(event)).append("; "));
    }
    session.record(count + " events", events);
  }

  /** Returns the next response without recording it. Fails if the stream is closed. */
  Message message() {
    if (next() instanceof Message message) {
      return message;
    }
    throw new AssertionError("the stream closed after " + sent);
  }

  /** Returns the next response, or the final status as text. Fails on timeout. */
  private Object next() {
    try {
      Object next = responses.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (next == null) {
        throw new AssertionError("no response to " + sent + " after " + session.exchanges());
      }
      return next;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  private static String text(Object responses, String... hidden) {
    return responses instanceof Message message
        ? ResponseFormatter.text(message, hidden)
        : responses.toString();
  }

  void close() {
    call.cancel("the script has ended", null);
  }

  @Override
  public void onNext(R response) {
    responses.add(response);
  }

  @Override
  public void onError(Throwable failure) {
    responses.add(ResponseFormatter.text(failure));
  }

  @Override
  public void onCompleted() {
    responses.add("completed");
  }
}
