package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import kontiki.node.proxy.dns.Query.Edns;
import org.junit.jupiter.api.Test;

/** Checks that arbitrary input gets either a matching response or none. */
class MalformedMessagesTest {

  private static final int ROUNDS = 50_000;
  private static final Zone ZONE = Names.zone(Names.WEB_SERVICE, Names.DATABASE);
  private static final Elsewhere NOBODY =
      new Elsewhere(DnsSettings.NONE, LoopbackServer.upstream(InstantSource.system()), Map.of());
  private static final Responder RESPONDER = new Responder(() -> ZONE, () -> NOBODY);

  private static byte[] question() {
    Query query =
        new Query(
            0,
            Query.RECURSION_DESIRED,
            DnsName.of("_http._tcp.web.default.svc.cluster.local"),
            DnsData.SRV,
            Query.IN,
            Optional.of(new Edns(1232, 0, false)));
    return MessageWriter.question(query, 4711);
  }

  private static byte[] damaged(byte[] whole, Random random) {
    byte[] message =
        Arrays.copyOf(whole, random.nextInt(4) == 0 ? random.nextInt(80) : whole.length);
    for (int changes = random.nextInt(4); changes > 0 && message.length > 0; changes--) {
      message[random.nextInt(message.length)] = (byte) random.nextInt();
    }
    return message;
  }

  @Test
  void questions() {
    long seed = Long.getLong("seed", new Random().nextLong());
    System.out.println("seed=" + seed);
    Random random = new Random(seed);
    byte[] whole = question();
    int answered = 0;
    for (int i = 0; i < ROUNDS; i++) {
      byte[] message = damaged(whole, random);
      Optional<byte[]> answer = RESPONDER.respond(message, Transport.UDP);
      if (answer.isPresent()) {
        answered++;
        assertThat(answer.get()).hasSizeBetween(12, 1232).startsWith(message[0], message[1]);
        assertThat(answer.get()[2]).as("it is an answer").isNegative();
      }
    }
    assertThat(answered).isGreaterThan(ROUNDS / 2);
  }

  @Test
  void answersOfOtherServers() {
    long seed = Long.getLong("seed", new Random().nextLong());
    System.out.println("seed=" + seed);
    Random random = new Random(seed);
    byte[] sent = question();
    byte[] whole = RESPONDER.respond(sent, Transport.UDP).orElseThrow();
    int read = 0;
    for (int i = 0; i < ROUNDS; i++) {
      try {
        Reply reply = Reply.read(damaged(whole, random), sent);
        reply.records();
        assertThat(reply.to(Query.read(sent), 3)).startsWith(sent[0], sent[1]);
        read++;
      } catch (MalformedMessageException refused) {
        // This is the only exception allowed.
      }
    }
    assertThat(read).isPositive();
  }

  @Test
  void aNameThatPointsToItselfEnds() {
    byte[] message = new byte[18];
    message[5] = 1;
    message[12] = (byte) 0xc0;
    message[13] = 12;
    assertThatThrownBy(() -> Query.read(message)).isInstanceOf(MalformedMessageException.class);
    assertThat(RESPONDER.respond(message, Transport.UDP).orElseThrow()[3] & 0xf).isEqualTo(1);
  }

  @Test
  void anAnswerIsNeverAnswered() {
    byte[] answer = RESPONDER.respond(question(), Transport.UDP).orElseThrow();
    assertThat(RESPONDER.respond(answer, Transport.UDP)).isEmpty();
    assertThat(RESPONDER.respond(new byte[11], Transport.UDP)).isEmpty();
  }
}
