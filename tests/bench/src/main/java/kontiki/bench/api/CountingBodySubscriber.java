package kontiki.bench.api;

import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Passes each chunk of a response body to a consumer and counts the bytes, without buffering. */
final class CountingBodySubscriber implements BodySubscriber<Long> {
  private final Consumer<ByteBuffer> reader;
  private final CompletableFuture<Long> size = new CompletableFuture<>();
  private long bytes;

  /** The reader receives the chunks in order, on a connection thread. */
  CountingBodySubscriber(Consumer<ByteBuffer> reader) {
    this.reader = reader;
  }

  @Override
  public CompletionStage<Long> getBody() {
    return size;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> chunks) {
    for (ByteBuffer chunk : chunks) {
      bytes += chunk.remaining();
      reader.accept(chunk);
    }
  }

  @Override
  public void onError(Throwable cause) {
    size.completeExceptionally(cause);
  }

  @Override
  public void onComplete() {
    size.complete(bytes);
  }
}
