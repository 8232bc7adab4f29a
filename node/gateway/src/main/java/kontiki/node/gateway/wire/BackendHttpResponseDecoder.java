package kontiki.node.gateway.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.gateway.route.HttpSyntax;

/**
 * Decodes the HTTP/1 responses of a backend as leniently as nginx does; Netty's decoder rejects
 * bare line feeds in chunked bodies and any malformed header. Being lenient is safe because each
 * response is encoded again for the client, and bytes beyond a response never become the start of
 * the next one. Confined to its event loop.
 */
final class BackendHttpResponseDecoder extends ByteToMessageDecoder {
  /** The limit on the status line and all headers of a response, and on its trailers. */
  static final int MAX_HEADER_BYTES = 128 << 10;

  static final int MAX_HEADERS = 1_000;

  private static final Pattern STATUS =
      Pattern.compile("(?s)HTTP/1\\.([01]) +([1-9][0-9]{2})(?: +(.*))?");
  private static final Pattern CHUNK_SIZE =
      Pattern.compile("(?s)0*([0-9a-fA-F]{1,15})(?:\\s*;.*)?");
  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");
  private static final Pattern NOT_A_TRAILER =
      Pattern.compile("(?i)^\\s*(content-length|transfer-encoding|trailer)\\s*:");

  private enum State {
    IDLE,
    HEAD,
    BODY,
    BODY_UNTIL_CLOSE,
    CHUNK_SIZE,
    CHUNK,
    CHUNK_END,
    TRAILERS,
    TUNNEL,
    BROKEN
  }

  /** The lines of the head, or of the trailers, so far. */
  private final List<String> lines = new ArrayList<>();

  private State state = State.IDLE;
  private int lineBytes;
  private int searched;
  private long remaining;
  private boolean isHead;
  private boolean isReusable = true;

  /** Prepares for the response to a request with this method. */
  void expect(HttpMethod method) {
    state = State.HEAD;
    isHead = method.equals(HttpMethod.HEAD);
  }

  /** Returns whether the connection can carry another request. */
  boolean isReusable() {
    return isReusable;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    switch (state) {
      case IDLE -> {
        in.skipBytes(in.readableBytes());
        var _ = ctx.close();
      }
      case BROKEN -> in.skipBytes(in.readableBytes());
      case TUNNEL -> out.add(in.readRetainedSlice(in.readableBytes()));
      case BODY_UNTIL_CLOSE ->
          out.add(new DefaultHttpContent(in.readRetainedSlice(in.readableBytes())));
      case BODY, CHUNK -> readContent(in, out);
      case HEAD, CHUNK_SIZE, CHUNK_END, TRAILERS -> {
        try {
          readLine(in, out);
        } catch (ProtocolException e) {
          HttpObject failed =
              state == State.HEAD
                  ? new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.BAD_GATEWAY)
                  : new DefaultLastHttpContent();
          failed.setDecoderResult(DecoderResult.failure(e));
          state = State.BROKEN;
          in.skipBytes(in.readableBytes());
          out.add(failed);
        }
      }
    }
    if (state == State.IDLE && in.isReadable()) {
      isReusable = false;
      in.skipBytes(in.readableBytes());
    }
  }

  @Override
  protected void decodeLast(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (state == State.BODY_UNTIL_CLOSE) {
      state = State.IDLE;
      out.add(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }

  private void readContent(ByteBuf in, List<Object> out) {
    ByteBuf part = in.readRetainedSlice((int) Math.min(remaining, in.readableBytes()));
    remaining -= part.readableBytes();
    if (remaining == 0) {
      state = state == State.BODY ? State.IDLE : State.CHUNK_END;
    }
    out.add(state == State.IDLE ? new DefaultLastHttpContent(part) : new DefaultHttpContent(part));
  }

  private void readLine(ByteBuf in, List<Object> out) throws ProtocolException {
    int end = in.indexOf(in.readerIndex() + searched, in.writerIndex(), (byte) '\n');
    int length = end < 0 ? in.readableBytes() : end + 1 - in.readerIndex();
    check(
        lineBytes + length <= MAX_HEADER_BYTES && lines.size() <= MAX_HEADERS,
        "the headers are too large");
    searched = end < 0 ? length : 0;
    if (end < 0) {
      return;
    }
    char[] raw = in.readCharSequence(length, StandardCharsets.ISO_8859_1).toString().toCharArray();
    for (int i = 0; i < raw.length; i++) {
      raw[i] = (raw[i] < ' ' && raw[i] != '\t') || raw[i] == 0x7f ? ' ' : raw[i];
    }
    String line = new String(raw).stripTrailing();
    if (state == State.CHUNK_SIZE) {
      Matcher size = CHUNK_SIZE.matcher(line);
      check(size.matches(), "a chunk has no size");
      remaining = Long.parseLong(size.group(1), 16);
      state = remaining == 0 ? State.TRAILERS : State.CHUNK;
    } else if (state == State.CHUNK_END) {
      check(line.isEmpty(), "a chunk is longer than its size");
      state = State.CHUNK_SIZE;
    } else {
      lineBytes += length;
      addLine(line, out);
    }
  }

  private void addLine(String line, List<Object> out) throws ProtocolException {
    boolean isFirst = state == State.HEAD && lines.isEmpty();
    if (!line.isEmpty()) {
      check(!isFirst || STATUS.matcher(line).matches(), "the status line is malformed");
      lines.add(line);
    } else if (!isFirst) {
      if (state == State.HEAD) {
        endHead(out);
      } else {
        LastHttpContent last = new DefaultLastHttpContent();
        lines.removeIf(NOT_A_TRAILER.asPredicate());
        addHeaders(lines, last.trailingHeaders());
        state = State.IDLE;
        out.add(last);
      }
      lines.clear();
      lineBytes = 0;
    }
  }

  /** Drops lines that are not headers, and joins folded lines. */
  private static void addHeaders(List<String> lines, HttpHeaders headers) {
    int next = 0;
    while (next < lines.size()) {
      String line = lines.get(next++);
      int colon = line.indexOf(':');
      String name = line.substring(0, Math.max(0, colon)).strip();
      StringBuilder value = new StringBuilder(line.substring(colon + 1));
      while (next < lines.size() && Character.isWhitespace(lines.get(next).charAt(0))) {
        value.append(' ').append(lines.get(next++).strip());
      }
      if (HttpSyntax.isToken(name)) {
        headers.add(name, value.toString().strip());
      }
    }
  }

  private void endHead(List<Object> out) throws ProtocolException {
    Matcher line = STATUS.matcher(lines.getFirst());
    check(line.matches(), "the status line is malformed");
    int status = Integer.parseInt(line.group(2));
    HttpResponse response =
        new DefaultHttpResponse(
            line.group(1).equals("0") ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1,
            line.group(3) == null
                ? HttpResponseStatus.valueOf(status)
                : HttpResponseStatus.valueOf(status, line.group(3)));
    addHeaders(lines.subList(1, lines.size()), response.headers());
    State body = framing(response.headers());
    boolean isEmpty = isHead || status < 200 || status == 204 || status == 304;
    if (status == 204) {
      response.headers().remove(HttpHeaderNames.CONTENT_LENGTH);
    }
    if (status < 200) {
      state = status == 101 ? State.TUNNEL : State.HEAD;
    } else {
      state = isEmpty ? State.IDLE : body;
      // Some backends send a body where none is allowed, and it may arrive later.
      isReusable &=
          body == State.BODY_UNTIL_CLOSE ? isEmpty && !isHead : !isEmpty || body == State.IDLE;
    }
    out.add(response);
    if (isEmpty || state == State.IDLE) {
      out.add(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }

  /**
   * Leaves at most one Content-Length and no Transfer-Encoding, and returns the state for reading
   * the body.
   */
  private State framing(HttpHeaders headers) throws ProtocolException {
    List<String> codings = values(headers, HttpHeaderNames.TRANSFER_ENCODING);
    List<String> lengths = values(headers, HttpHeaderNames.CONTENT_LENGTH);
    headers.remove(HttpHeaderNames.TRANSFER_ENCODING).remove(HttpHeaderNames.CONTENT_LENGTH);
    if (!codings.isEmpty() && !codings.equals(List.of("identity"))) {
      check(codings.equals(List.of("chunked")), "the transfer coding is not supported");
      isReusable &= lengths.isEmpty();
      return State.CHUNK_SIZE;
    }
    if (lengths.isEmpty()) {
      return State.BODY_UNTIL_CLOSE;
    }
    check(
        lengths.size() == 1 && LENGTH.matcher(lengths.getFirst()).matches(),
        "the length is ambiguous");
    remaining = Long.parseLong(lengths.getFirst());
    headers.set(HttpHeaderNames.CONTENT_LENGTH, Long.toString(remaining));
    return remaining == 0 ? State.IDLE : State.BODY;
  }

  private static List<String> values(HttpHeaders headers, CharSequence name) {
    return headers.getAll(name).stream()
        .flatMap(value -> Arrays.stream(value.split(",", -1)))
        .map(value -> value.strip().toLowerCase(Locale.ROOT))
        .distinct()
        .toList();
  }

  private static void check(boolean condition, String message) throws ProtocolException {
    if (!condition) {
      throw new ProtocolException(message);
    }
  }
}
