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
final class Conversation<Q, R> implements StreamObserver<R> {
  private static final int PATIENCE_SECONDS = 60;

  private final Talk talk;
  private final MethodDescriptor<Q, R> method;
  private final ClientCall<Q, R> call;
  private final StreamObserver<Q> requests;
  private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();
  private String said = "";

  private Conversation(Talk talk, Channel channel, MethodDescriptor<Q, R> method) {
    this.talk = talk;
    this.method = method;
    this.call = channel.newCall(method, CallOptions.DEFAULT);
    this.requests = ClientCalls.asyncBidiStreamingCall(call, this);
  }

  static <Q, R> Conversation<Q, R> open(Talk talk, Channel channel, MethodDescriptor<Q, R> method) {
    return new Conversation<>(talk, channel, method);
  }

  /**
   * @param request the request in protobuf text format
   */
  Conversation<Q, R> say(String request) {
    said = request;
    requests.onNext(Rpcs.request(method, request));
    return this;
  }

  void end() {
    said = "end";
    requests.onCompleted();
  }

  /** Records the next response, or the stream's final status. */
  void hear(String... hidden) {
    talk.note(said, text(next(), hidden));
    said = "then";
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
      response.getEventsList().forEach(event -> events.append(Answers.text(event)).append("; "));
    }
    talk.note(count + " events", events);
  }

  /** Returns the next response without recording it. Fails if the stream is closed. */
  Message message() {
    if (next() instanceof Message message) {
      return message;
    }
    throw new AssertionError("the stream ended after " + said);
  }

  /** Returns the next response, or the final status as text. Fails on timeout. */
  private Object next() {
    try {
      Object next = heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
      if (next == null) {
        throw new AssertionError("no answer to " + said + " after " + talk.lines());
      }
      return next;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  private static String text(Object heard, String... hidden) {
    return heard instanceof Message message ? Answers.text(message, hidden) : heard.toString();
  }

  void close() {
    call.cancel("the script has ended", null);
  }

  @Override
  public void onNext(R response) {
    heard.add(response);
  }

  @Override
  public void onError(Throwable failure) {
    heard.add(Answers.text(failure));
  }

  @Override
  public void onCompleted() {
    heard.add("completed");
  }
}
