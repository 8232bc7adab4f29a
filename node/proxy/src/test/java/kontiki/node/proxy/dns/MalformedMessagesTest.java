package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import kontiki.node.proxy.dns.DnsQuery.Edns;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.WireParseException;

/** Checks that arbitrary input gets either a matching response or none. */
class MalformedMessagesTest {

  private static final int ROUNDS = 50_000;
  private static final ClusterDnsZone ZONE =
      DnsFixtures.zone(DnsFixtures.WEB_SERVICE, DnsFixtures.DATABASE);
  private static final DnsForwarders NO_UPSTREAM =
      new DnsForwarders(
          DnsSettings.NONE, LoopbackDnsServer.upstream(InstantSource.system()), Map.of());
  private static final DnsQueryHandler HANDLER = new DnsQueryHandler(() -> ZONE, () -> NO_UPSTREAM);

  private static byte[] query() {
    DnsQuery query =
        new DnsQuery(
            0,
            DnsQuery.RECURSION_DESIRED,
            DnsName.of("_http._tcp.web.default.svc.cluster.local"),
            DnsRecordData.SRV,
            DnsQuery.IN,
            Optional.of(new Edns(1232, 0, false)));
    return DnsMessageWriter.encodeQuery(query, 4711);
  }

  private static byte[] corrupt(byte[] whole, Random random) {
    byte[] message =
        Arrays.copyOf(whole, random.nextInt(4) == 0 ? random.nextInt(80) : whole.length);
    for (int changes = random.nextInt(4); changes > 0 && message.length > 0; changes--) {
      message[random.nextInt(message.length)] = (byte) random.nextInt();
    }
    return message;
  }

  @Test
  void handlesCorruptQueries() {
    long seed = Long.getLong("seed", new Random().nextLong());
    System.out.println("seed=" + seed);
    Random random = new Random(seed);
    byte[] whole = query();
    int answered = 0;
    for (int i = 0; i < ROUNDS; i++) {
      byte[] message = corrupt(whole, random);
      Optional<byte[]> answer = HANDLER.respond(message, DnsTransport.UDP);
      if (answer.isPresent()) {
        answered++;
        assertThat(answer.get()).hasSizeBetween(12, 1232).startsWith(message[0], message[1]);
        assertThat(answer.get()[2]).as("the QR bit marks a response").isNegative();
      }
    }
    assertThat(answered).isGreaterThan(ROUNDS / 2);
  }

  @Test
  void handlesCorruptUpstreamResponses() {
    long seed = Long.getLong("seed", new Random().nextLong());
    System.out.println("seed=" + seed);
    Random random = new Random(seed);
    byte[] sent = query();
    byte[] whole = HANDLER.respond(sent, DnsTransport.UDP).orElseThrow();
    int read = 0;
    for (int i = 0; i < ROUNDS; i++) {
      try {
        UpstreamDnsResponse reply = UpstreamDnsResponse.read(corrupt(whole, random), sent);
        reply.records();
        assertThat(reply.encodeFor(DnsQuery.read(sent), 3)).startsWith(sent[0], sent[1]);
        read++;
      } catch (IOException refused) {
        // This is the only exception allowed.
      }
    }
    assertThat(read).isPositive();
  }

  @Test
  void rejectsCompressionPointerLoop() {
    byte[] message = new byte[18];
    message[5] = 1;
    message[12] = (byte) 0xc0;
    message[13] = 12;
    assertThatThrownBy(() -> DnsQuery.read(message)).isInstanceOf(WireParseException.class);
    assertThat(HANDLER.respond(message, DnsTransport.UDP).orElseThrow()[3] & 0xf).isEqualTo(1);
  }

  @Test
  void neverRespondsToResponse() {
    byte[] answer = HANDLER.respond(query(), DnsTransport.UDP).orElseThrow();
    assertThat(HANDLER.respond(answer, DnsTransport.UDP)).isEmpty();
    assertThat(HANDLER.respond(new byte[11], DnsTransport.UDP)).isEmpty();
  }
}
