package kontiki.kvstore.mvcc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.Member;

/**
 * Stores cluster membership and alarms in {@link Table#META}. {@code 'M' id} maps to a Member with
 * its name and client URLs, {@code 'D' id} marks a removed member, {@code 'F'} is set once the
 * initial members are known, and {@code 'A' type id} maps to an active AlarmMember.
 */
public final class ClusterTable {
  private static final byte MEMBER = 'M';
  private static final byte REMOVED = 'D';
  private static final byte ALARM = 'A';
  private static final byte[] BOOTSTRAPPED = {'F'};

  private static final byte[] EMPTY_VALUE = new byte[0];

  private ClusterTable() {}

  /** Returns the members, sorted by ID. */
  public static List<Member> members(EngineView view) {
    return all(view, MEMBER, Member.parser());
  }

  /** Returns the active alarms, sorted by type and then member ID. */
  public static List<AlarmMember> alarms(EngineView view) {
    return all(view, ALARM, AlarmMember.parser());
  }

  /**
   * Rewrites the table outside of the log, to recover from a lost quorum. Nothing may apply entries
   * meanwhile, and a store on this engine must be reopened to see the change.
   *
   * @param survivor becomes the only member, even if it had been removed
   * @param others the IDs of all other members, which are removed permanently
   */
  public static void forceSoleMember(Engine engine, Member survivor, List<Long> others) {
    WriteSet writes = new WriteSet();
    others.forEach(id -> remove(writes, id));
    writes.delete(Table.META, key(REMOVED, survivor.getID()));
    put(writes, survivor);
    markBootstrapped(writes);
    engine.write(writes);
  }

  static boolean isBootstrapped(EngineView view) {
    return view.get(Table.META, BOOTSTRAPPED) != null;
  }

  static boolean isRemoved(EngineView view, long id) {
    return view.get(Table.META, key(REMOVED, id)) != null;
  }

  static void markBootstrapped(WriteSet writes) {
    writes.put(Table.META, BOOTSTRAPPED, EMPTY_VALUE);
  }

  static void put(WriteSet writes, Member member) {
    writes.put(Table.META, key(MEMBER, member.getID()), member.toByteArray());
  }

  static void remove(WriteSet writes, long id) {
    writes.delete(Table.META, key(MEMBER, id));
    writes.put(Table.META, key(REMOVED, id), EMPTY_VALUE);
  }

  private static byte[] key(byte kind, long id) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(id).array();
  }

  static void raise(WriteSet writes, AlarmMember alarm) {
    writes.put(Table.META, key(alarm), alarm.toByteArray());
  }

  static void clear(WriteSet writes, AlarmMember alarm) {
    writes.delete(Table.META, key(alarm));
  }

  private static byte[] key(AlarmMember alarm) {
    return ByteBuffer.allocate(2 + Long.BYTES)
        .put(ALARM)
        .put((byte) alarm.getAlarmValue())
        .putLong(alarm.getMemberID())
        .array();
  }

  private static <T extends MessageLite> List<T> all(EngineView view, byte kind, Parser<T> parser) {
    List<T> found = new ArrayList<>();
    byte[] from = {kind};
    byte[] to = Arrays.copyOf(from, 1);
    to[0]++;
    try (Cursor cursor = view.cursor(Table.META, from, to)) {
      for (; cursor.valid(); cursor.next()) {
        found.add(parser.parseFrom(cursor.value()));
      }
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException("the store's member table is damaged", e);
    }
    return found;
  }
}
