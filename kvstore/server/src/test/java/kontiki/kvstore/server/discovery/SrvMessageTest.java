package kontiki.kvstore.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SrvMessageTest {
  private static final short ID = 7;
  private static final String NAME = "_etcd-server._tcp.test";
  private static final String LABEL = "a".repeat(63);

  @Test
  void acceptsOnlyValidNames() throws IOException {
    String longest = (LABEL + ".").repeat(3) + "a".repeat(61);
    assertThat(targets(response(NAME, "m_1.test", longest)))
        .containsExactly("m_1.test:2380", longest + ":2380");
    for (String invalid : List.of("a,m2=http://b", "a b", LABEL + "a", longest + "a")) {
      assertThatThrownBy(() -> targets(response(NAME, invalid)), invalid)
          .hasMessage("the response is malformed");
      assertThatThrownBy(() -> SrvMessage.query(ID, invalid), invalid)
          .hasMessage("it is not a valid DNS name");
    }
  }

  @Test
  void acceptsOnlyResponseToTheQuery() throws IOException {
    assertThat(targets(response("_ETCD-server._tcp.TEST", "m1"))).containsExactly("m1:2380");
    byte[] query = SrvMessage.query(ID, NAME);
    assertThatThrownBy(() -> targets(query)).hasMessageContaining("does not match the query");
    assertThatThrownBy(() -> targets(response("other.test", "m1")))
        .hasMessageContaining("another question");
    // The number of questions, the type and the class.
    for (int offset : new int[] {5, query.length - 3, query.length - 1}) {
      byte[] changed = response(NAME, "m1");
      changed[offset]++;
      assertThatThrownBy(() -> targets(changed)).hasMessageContaining("another question");
    }
  }

  @Test
  void arbitraryCorruptionYieldsValidTargetsOrIoException() throws IOException {
    long seed = 20261226;
    Random random = new Random(seed);
    byte[] whole = response(NAME, "m1.cluster.test", "m2.cluster.test", LABEL);
    int rejected = 0;
    int rounds = 5_000;
    for (int round = 0; round < rounds; round++) {
      byte[] changed =
          Arrays.copyOf(whole, round % 4 == 0 ? random.nextInt(1, whole.length) : whole.length);
      for (int i = random.nextInt(3); i >= 0; i--) {
        changed[random.nextInt(changed.length)] = (byte) random.nextInt();
      }
      try {
        assertThat(targets(changed))
            .as("seed %d round %d", seed, round)
            .allMatch(target -> target.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*:\\d+"));
      } catch (IOException _) {
        rejected++;
      }
    }
    assertThat(rejected).isStrictlyBetween(0, rounds);
  }

  private static List<String> targets(byte[] response) throws IOException {
    return SrvMessage.targets(ID, NAME, ByteBuffer.wrap(response));
  }

  private static byte[] response(String question, String... hosts) throws IOException {
    ByteBuffer out = ByteBuffer.allocate(1024).put(SrvMessage.query(ID, question));
    out.putShort(2, (short) 0x8180).putShort(6, (short) hosts.length);
    for (String host : hosts) {
      // A pointer to the question's name, the type, the class and the TTL.
      out.putShort((short) 0xC00C).putShort((short) 33).putShort((short) 1).putInt(0);
      // The length, the priority and weight, and the port.
      out.putShort((short) (host.length() + 8)).putInt(0).putShort((short) 2380);
      for (String label : host.split("\\.", -1)) {
        out.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
      }
      out.put((byte) 0);
    }
    return Arrays.copyOf(out.array(), out.position());
  }
}
