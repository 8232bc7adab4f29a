package kontiki.orchestrator.apiserver.connect;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.proxying.StreamCopier;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.streams.SpdyConnection;
import kontiki.pki.transport.streams.WebSocketConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates the streams of an exec or attach session between a client's WebSocket channels and a
 * kubelet's SPDY streams. The error stream carries the exit status. Client input is copied on a
 * separate thread, which exits when either connection closes.
 */
final class StreamTranslator {
  private static final Logger LOG = LoggerFactory.getLogger(StreamTranslator.class);

  /** The first byte of a client message that closes a channel. */
  private static final int CLOSE = 255;

  /** Ordered by WebSocket channel number. */
  private enum Channel {
    STDIN,
    STDOUT,
    STDERR,
    ERROR,
    RESIZE;

    byte[] number() {
      return new byte[] {(byte) ordinal()};
    }

    static @Nullable Channel of(int number) {
      return number < values().length ? values()[number] : null;
    }
  }

  private final WebSocketConnection client;
  private final SpdyConnection kubelet;
  private final Map<Channel, Integer> streams = new EnumMap<>(Channel.class);

  StreamTranslator(WebSocketConnection client, SpdyConnection kubelet) {
    this.client = client;
    this.kubelet = kubelet;
  }

  /** Translates the streams that the exec or attach options select. */
  void run(JsonObject options) throws IOException {
    Set<Channel> outputs = EnumSet.of(Channel.ERROR);
    boolean completed;
    try {
      open(options, outputs);
      // An empty message tells the client that it may start.
      client.send(outputs.iterator().next().number());
      Thread.startVirtualThread(this::copyFromClient);
      completed = copyFromKubelet(outputs);
    } catch (IOException e) {
      LOG.debug("exec stream failed cause={}", e.getMessage());
      completed = false;
    }
    if (!completed) {
      JsonObject failure =
          ApiErrors.internal("the connection to the kubelet was closed").toStatus();
      client.send(Channel.ERROR.number(), Json.writeText(failure).getBytes(StandardCharsets.UTF_8));
    }
    client.close();
  }

  private void open(JsonObject options, Set<Channel> outputs) throws IOException {
    streams.put(Channel.ERROR, kubelet.open("streamtype", "error"));
    if (options.bool("stdin")) {
      streams.put(Channel.STDIN, kubelet.open("streamtype", "stdin"));
    }
    if (options.bool("stdout")) {
      streams.put(Channel.STDOUT, kubelet.open("streamtype", "stdout"));
      outputs.add(Channel.STDOUT);
    }
    if (options.bool("stderr") && !options.bool("tty")) {
      streams.put(Channel.STDERR, kubelet.open("streamtype", "stderr"));
      outputs.add(Channel.STDERR);
    }
    if (options.bool("tty")) {
      streams.put(Channel.RESIZE, kubelet.open("streamtype", "resize"));
    }
    kubelet.send(streams.get(Channel.ERROR), new byte[0], true);
  }

  /**
   * Forwards the command's output.
   *
   * @return whether the kubelet sent an exit status
   */
  private boolean copyFromKubelet(Set<Channel> outputs) throws IOException {
    boolean statusReceived = false;
    while (!outputs.isEmpty()) {
      SpdyConnection.Data data = kubelet.read();
      if (data == null) {
        return statusReceived;
      }
      for (Map.Entry<Channel, Integer> each : streams.entrySet()) {
        if (each.getValue() == data.stream()) {
          Channel channel = each.getKey();
          if (data.content().length > 0) {
            client.send(channel.number(), data.content());
            statusReceived |= channel == Channel.ERROR;
          }
          if (data.last()) {
            outputs.remove(channel);
          }
        }
      }
    }
    return statusReceived;
  }

  private void copyFromClient() {
    Channel channel = null;
    try {
      for (var part = client.read(); part != null; part = client.read()) {
        byte[] content = part.content();
        int from = 0;
        if (part.begins()) {
          int first = content.length == 0 ? CLOSE : content[0] & 0xff;
          if (first == CLOSE) {
            closeChannel(content);
            channel = null;
            continue;
          }
          channel = Channel.of(first);
          from = 1;
        }
        send(channel, Arrays.copyOfRange(content, from, content.length), false);
      }
    } catch (IOException e) {
      LOG.debug("exec client disconnected cause={}", e.getMessage());
    }
    StreamCopier.closeQuietly(kubelet);
  }

  private void closeChannel(byte[] message) throws IOException {
    if (message.length > 1) {
      send(Channel.of(message[1] & 0xff), new byte[0], true);
    }
  }

  /** Discards data on channels that are not open or are not input channels. */
  private void send(@Nullable Channel channel, byte[] content, boolean last) throws IOException {
    boolean isInput = channel == Channel.STDIN || channel == Channel.RESIZE;
    Integer stream = isInput ? streams.get(channel) : null;
    if (stream != null && (last || content.length > 0)) {
      kubelet.send(stream, content, last);
    }
  }
}
