package kontiki.pki.transport.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class SpdyPingResponderTest {
  private static final String DATA = "0000000101000003" + "616263";
  private static final String EMPTY = "0000000301000000";
  private static final String PING = "8003000600000004" + "00000001";
  private static final String NEXT_PING = "8003000600000004" + "00000003";
  private static final String REPLY = "8003000600000004" + "00000002";

  private final ByteArrayOutputStream toClient = new ByteArrayOutputStream();

  @Test
  void forwardsEverythingExceptClientPings() throws IOException {
    SpdyPingResponder pings = client(PING + DATA + NEXT_PING + REPLY + EMPTY + DATA + PING);
    assertThat(hex(pings.in().readAllBytes())).isEqualTo(DATA + REPLY + EMPTY + DATA);
    assertThat(hex(toClient.toByteArray())).isEqualTo(PING + NEXT_PING + PING);
  }

  @Test
  void replyWaitsForEndOfCurrentFrame() throws IOException {
    for (int before = 1; before < DATA.length() / 2; before++) {
      toClient.reset();
      SpdyPingResponder pings = client(PING + DATA);
      byte[] frame = bytes(DATA);
      pings.out().write(frame, 0, before);
      assertThat(hex(pings.in().readNBytes(frame.length))).isEqualTo(DATA);
      assertThat(toClient.size()).isEqualTo(before);
      pings.out().write(frame, before, frame.length - before);
      pings.out().write(bytes(EMPTY));
      assertThat(hex(toClient.toByteArray())).isEqualTo(DATA + PING + EMPTY);
    }
  }

  @Test
  void handlesOneByteAtATime() throws IOException {
    SpdyPingResponder pings = client(DATA + PING + EMPTY);
    StringBuilder received = new StringBuilder();
    for (int next = pings.in().read(); next >= 0; next = pings.in().read()) {
      received.append("%02x".formatted(next));
    }
    assertThat(received).hasToString(DATA + EMPTY);
  }

  private SpdyPingResponder client(String says) {
    return new SpdyPingResponder(new ByteArrayInputStream(bytes(says)), toClient);
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
