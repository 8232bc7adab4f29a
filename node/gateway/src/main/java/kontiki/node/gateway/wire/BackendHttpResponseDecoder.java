package kontiki.node.gateway.wire;

import static java.util.stream.Collectors.joining;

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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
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

  private final Matcher statusLine = STATUS.matcher("");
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
    String line = readText(in, length);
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

  /** Replaces control characters with spaces, and drops white space at the end. */
  private static String readText(ByteBuf in, int length) {
    byte[] raw = new byte[length];
    in.readBytes(raw);
    int end = 0;
    for (int i = 0; i < length; i++) {
      int c = raw[i] & 0xff;
      if (c > ' ' && c != 0x7f) {
        end = i + 1;
      } else if (c != '\t') {
        raw[i] = ' ';
      }
    }
    return new String(raw, 0, end, StandardCharsets.ISO_8859_1);
  }

  private void addLine(String line, List<Object> out) throws ProtocolException {
    boolean isFirst = state == State.HEAD && lines.isEmpty();
    if (!line.isEmpty()) {
      check(!isFirst || statusLine.reset(line).matches(), "the status line is malformed");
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
      String value = line.substring(colon + 1);
      int folded = next;
      while (next < lines.size() && Character.isWhitespace(lines.get(next).charAt(0))) {
        next++;
      }
      if (next > folded) {
        value +=
            lines.subList(folded, next).stream().map(String::strip).collect(joining(" ", " ", ""));
      }
      if (HttpSyntax.isToken(name)) {
        headers.add(name, value.strip());
      }
    }
  }

  private void endHead(List<Object> out) throws ProtocolException {
    int status = Integer.parseInt(statusLine.group(2));
    String reason = statusLine.group(3);
    HttpResponse response =
        new DefaultHttpResponse(
            statusLine.group(1).equals("0") ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1,
            reason == null
                ? HttpResponseStatus.valueOf(status)
                : HttpResponseStatus.valueOf(status, reason));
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
    Set<String> distinct = new LinkedHashSet<>();
    for (String all : headers.getAll(name)) {
      for (String value : all.split(",", -1)) {
        distinct.add(value.strip().toLowerCase(Locale.ROOT));
      }
    }
    return List.copyOf(distinct);
  }

  private static void check(boolean condition, String message) throws ProtocolException {
    if (!condition) {
      throw new ProtocolException(message);
    }
  }
}
