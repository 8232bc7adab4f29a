package kontiki.orchestrator.apiserver.http;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.apiserver.authentication.ProtocolToken;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.ResponseBody;
import kontiki.pki.transport.streams.WebSocketConnection;

/**
 * The destination of watch events: the HTTP response body, or WebSocket messages for browsers and
 * some other clients. For use by one thread.
 */
interface EventSink extends Closeable {
  /** Sends a JSON event. The pieces must not be modified afterwards. */
  void json(byte[]... pieces) throws IOException;

  /** Sends a protobuf event. */
  void protobuf(byte[] event) throws IOException;

  /** Flushes buffered events to the client. */
  void flush() throws IOException;

  /**
   * Returns whether the client has closed the stream, in which case the watch thread is
   * interrupted.
   */
  default boolean hasLeft() {
    return false;
  }

  /** Starts the response with the transport that the client requested. */
  static EventSink begin(ApiRequest request, Format.Media media) throws IOException {
    Headers asked = request.exchange().headers();
    if (WebSocketConnection.isWanted(asked)) {
      return Messages.begin(request, asked);
    }
    String contentType =
        media == Format.Media.PROTOBUF
            ? KubernetesProtobuf.MEDIA_TYPE + ";stream=watch"
            : "application/json";
    return new Body(request.stream(200, Headers.of("content-type", contentType)));
  }

  /** Writes one line per JSON event, or a length prefix before each protobuf event. */
  record Body(ResponseBody out) implements EventSink {
    @Override
    public void json(byte[]... pieces) throws IOException {
      out.writeAll(pieces);
    }

    @Override
    public void protobuf(byte[] event) throws IOException {
      out.writeAll(ByteBuffer.allocate(Integer.BYTES).putInt(event.length).array(), event);
    }

    @Override
    public void flush() throws IOException {
      out.flush();
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }

  /** Sends one message per event: text for JSON, binary otherwise. */
  final class Messages implements EventSink {
    private final WebSocketConnection client;
    private volatile boolean left;

    private Messages(WebSocketConnection client) {
      this.client = client;
    }

    static Messages begin(ApiRequest request, Headers asked) throws IOException {
      String protocol = ProtocolToken.others(asked).stream().findFirst().orElse("");
      Thread watcher = Thread.currentThread();
      WebSocketConnection client =
          new WebSocketConnection(request.upgrade(WebSocketConnection.accept(asked, protocol)));
      Messages messages = new Messages(client);
      Thread.ofVirtual()
          .name("websocket-watch")
          .start(() -> {
            client.awaitClose();
            messages.left = true;
            watcher.interrupt();
          });
      return messages;
    }

    @Override
    public boolean hasLeft() {
      return left;
    }

    @Override
    public void json(byte[]... pieces) throws IOException {
      client.sendText(pieces);
    }

    @Override
    public void protobuf(byte[] event) throws IOException {
      client.send(event);
    }

    @Override
    public void flush() {
      // Messages are not buffered.
    }

    @Override
    public void close() throws IOException {
      client.close();
    }
  }
}
