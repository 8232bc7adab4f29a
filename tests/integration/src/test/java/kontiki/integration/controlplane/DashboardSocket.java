package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A WebSocket of the dashboard, opened as its page does. Binary data arrives as a message of the
 * type {@code output}, and the close as one of the type {@code closed}.
 */
final class DashboardSocket implements WebSocket.Listener, AutoCloseable {
  private final BlockingQueue<JsonObject> messages = new LinkedBlockingQueue<>();
  private final StringBuilder fragments = new StringBuilder();
  private final WebSocket socket;

  DashboardSocket(HttpClient http, URI address, String secret) {
    socket =
        http.newWebSocketBuilder()
            .subprotocols("dashboard", "secret." + secret)
            .buildAsync(address, this)
            .join();
  }

  JsonObject next() throws InterruptedException {
    return Objects.requireNonNull(messages.poll(1, TimeUnit.MINUTES), "no message arrived");
  }

  void sendText(String text) {
    socket.sendText(text, true).join();
  }

  void sendBinary(String text) {
    socket.sendBinary(UTF_8.encode(text), true).join();
  }

  @Override
  public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
    fragments.append(data);
    if (last) {
      messages.add(Json.parseObject(fragments.toString()));
      fragments.setLength(0);
    }
    from.request(1);
    return null;
  }

  @Override
  public CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean last) {
    messages.add(JsonObject.of("type", "output", "text", UTF_8.decode(data).toString()));
    from.request(1);
    return null;
  }

  @Override
  public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
    messages.add(JsonObject.of("type", "closed"));
    return null;
  }

  @Override
  public void onError(WebSocket from, Throwable error) {
    messages.add(JsonObject.of("type", "broken", "message", error.toString()));
  }

  @Override
  public void close() {
    socket.abort();
  }
}
