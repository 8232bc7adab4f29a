package kontiki.pki.transport.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.netty.channel.embedded.EmbeddedChannel;
import kontiki.pki.transport.TransportLimits;
import org.junit.jupiter.api.Test;

class Http2ServerConnectionTest {
  @Test
  void noTimerKeepsAClosedConnectionInMemory() {
    var connection =
        Http2ServerConnection.create(
            (_, _, _, _) -> fail("no stream is opened"), TransportLimits.DEFAULT);
    var channel = new EmbeddedChannel(connection);
    assertThat(channel.runScheduledPendingTasks()).as("time until the idle check").isPositive();

    connection.closeNow(connection.context());

    assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
    channel.finishAndReleaseAll();
  }
}
