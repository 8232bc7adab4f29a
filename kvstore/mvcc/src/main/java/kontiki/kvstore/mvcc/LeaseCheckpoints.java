package kontiki.kvstore.mvcc;

import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import kontiki.kvstore.api.pb.AlarmMember;

/**
 * Encodes the command that records the remaining TTLs of leases. It is an additional field in a
 * command that has no other effect: clearing the alarm NONE. Clients cannot set that field. Stored
 * logs contain this form, and a member of 1.1.0 stops at a command of an unknown kind.
 */
public final class LeaseCheckpoints {
  /** Holds each lease's ID, followed by its remaining TTL. */
  private static final int FIELD = 1000;

  private LeaseCheckpoints() {}

  /**
   * Returns the command.
   *
   * @param remainingSeconds by lease ID; 0 removes the lease's checkpoint
   */
  public static Command command(Map<Long, Long> remainingSeconds) {
    UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
    new TreeMap<>(remainingSeconds)
        .forEach((lease, seconds) -> field.addFixed64(lease).addFixed64(seconds));
    UnknownFieldSet fields = UnknownFieldSet.newBuilder().addField(FIELD, field.build()).build();
    return new Command.SetAlarm(AlarmMember.newBuilder().setUnknownFields(fields).build(), false);
  }

  /** Returns the remaining TTLs in the command, by lease ID. An ordinary alarm command has none. */
  static NavigableMap<Long, Long> of(Command.SetAlarm command) {
    List<Long> numbers = command.alarm().getUnknownFields().getField(FIELD).getFixed64List();
    NavigableMap<Long, Long> remaining = new TreeMap<>();
    for (int i = 0; i + 1 < numbers.size(); i += 2) {
      remaining.put(numbers.get(i), numbers.get(i + 1));
    }
    return remaining;
  }
}
