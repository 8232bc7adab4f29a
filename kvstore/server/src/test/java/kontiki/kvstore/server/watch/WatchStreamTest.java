package kontiki.kvstore.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import kontiki.kvstore.api.pb.EncodedWatchResponse;
import org.junit.jupiter.api.Test;

class WatchStreamTest {
  private static final WatchLimits LIMITS =
      new WatchLimits(1, 1000, 1500, 100, 100, Duration.ofMinutes(1));
  private static final EncodedWatchResponse RESPONSE =
      EncodedWatchResponse.newBuilder().addEvents(ByteString.copyFrom(new byte[900])).build();

  private final AtomicLong buffered = new AtomicLong();

  /** A client whose readiness the test controls. */
  private record Client(AtomicBoolean takes) implements WatchSink {
    @Override
    public boolean ready() {
      return takes.get();
    }

    @Override
    public void send(MessageLite response) {}

    @Override
    public void end(Status status) {}
  }

  @Test
  void allBuffersTogetherAreBoundedAndHoldNobodyBackWhoNeedsNone() {
    AtomicBoolean takes = new AtomicBoolean();
    WatchStream first = stream(takes);
    WatchStream second = stream(new AtomicBoolean());
    WatchStream third = stream(new AtomicBoolean());
    WatchStream fast = stream(new AtomicBoolean(true));
    first.send(RESPONSE);
    assertThat(first.hasRoom() && third.hasRoom()).isTrue();
    second.send(RESPONSE);
    assertThat(first.hasRoom() || third.hasRoom()).as("with %s bytes", buffered).isFalse();
    assertThat(fast.hasRoom()).isTrue();
    takes.set(true);
    first.drain();
    assertThat(third.hasRoom()).isTrue();
    second.gone();
    assertThat(buffered).hasValue(0);
  }

  private WatchStream stream(AtomicBoolean takes) {
    return new WatchStream(new Client(takes), LIMITS, buffered, new LongAdder());
  }
}
