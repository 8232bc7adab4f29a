package kontiki.kvstore.server.lease;

import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/** Generates lease IDs in etcd's format: member, timestamp, counter. Thread-safe. */
public final class LeaseIdGenerator {
  private final long member;
  private final AtomicLong counter;

  public LeaseIdGenerator(long memberId, InstantSource clock) {
    this.member = (memberId & 0x7fff) << 48;
    this.counter = new AtomicLong((clock.millis() & 0xff_ffff_ffffL) << 8);
  }

  public long next() {
    return member | (counter.incrementAndGet() & 0xffff_ffff_ffffL);
  }
}
