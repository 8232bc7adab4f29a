package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.mvcc.Command.ChangeMembers;
import kontiki.kvstore.mvcc.internal.auth.AuthCommandCodec;

/**
 * A raft log entry: an ordered batch of commands from many clients, and the proposer's time. An
 * entry without commands is a barrier, which only shows that the log is advancing.
 *
 * <p>Encoding: format (1 byte), origin (member, sequence and term, 8 each), time (8), then for each
 * command its kind (1) and either its numbers (8 each) or the length (varint) and bytes of its
 * protobuf request. A command with a caller identity is encoded as kind, user name (varint length
 * and UTF-8), auth revision (8) and the wrapped command.
 *
 * @param timeMillis the proposer's clock, in Unix milliseconds
 */
public record Entry(Origin origin, long timeMillis, List<Command> commands) {
  /**
   * Identifies a proposal. An entry takes effect only if it is committed in the term that it was
   * proposed for. Once a proposer sees a later term applied, it knows that its entry never will be,
   * and can propose the commands again without applying them twice.
   *
   * @param member the ID of the proposing member
   * @param sequence unique among that member's entries
   * @param term the term of the leader that the entry was sent to
   */
  public record Origin(long member, long sequence, long term) {}

  private static final int FORMAT = 1;
  private static final int PUT = 1;
  private static final int DELETE_RANGE = 2;
  private static final int TXN = 3;
  private static final int COMPACT = 4;
  private static final int LEASE_GRANT = 5;
  private static final int LEASE_REVOKE = 6;
  private static final int ALARM_ON = 7;
  private static final int ALARM_OFF = 8;
  private static final int PUBLISH_MEMBER = 9;
  private static final int FOUND_CLUSTER = 10;
  private static final int ADD_MEMBER = 11;
  private static final int REMOVE_MEMBER = 12;
  private static final int PROMOTE_MEMBER = 13;
  private static final int UPDATE_MEMBER = 14;
  private static final int LEASE_EXPIRE = 30;
  private static final int AUTH = 31;
  private static final int AS = 32;
  private static final int BOUNDED_TXN = 33;
  private static final int BOUNDED_DELETE_RANGE = 34;

  /** The encoded size of an entry without commands. */
  public static final int EMPTY_SIZE = 1 + 4 * Long.BYTES;

  /** Returns the number of bytes that the command adds to an entry. */
  public static int sizeOf(Command command) {
    return 1
        + switch (command) {
          case Command.Put put -> message(put.request());
          case Command.DeleteRange delete ->
              (delete.isBounded() ? Long.BYTES : 0) + message(delete.request());
          case Command.Txn txn -> (txn.isBounded() ? Long.BYTES : 0) + message(txn.request());
          case Command.Compact ignored -> Long.BYTES;
          case Command.LeaseGrant ignored -> 2 * Long.BYTES;
          case Command.LeaseRevoke ignored -> Long.BYTES;
          case Command.LeaseExpire ignored -> Long.BYTES;
          case Command.SetAlarm alarm -> message(alarm.alarm());
          case Command.PublishMember publish -> message(publish.member());
          case Command.ChangeMembers change -> message(members(change));
          case Command.Auth auth -> AuthCommandCodec.size(auth.command());
          case Command.As as ->
              CodedOutputStream.computeStringSizeNoTag(as.identity().user())
                  + Long.BYTES
                  + sizeOf(as.command());
        };
  }

  /** Serializes the entry. Each request is copied only once, into the returned array. */
  public byte[] encode() {
    int size = EMPTY_SIZE;
    for (Command command : commands) {
      size += sizeOf(command);
    }
    byte[] bytes = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      out.write((byte) FORMAT);
      out.writeFixed64NoTag(origin.member());
      out.writeFixed64NoTag(origin.sequence());
      out.writeFixed64NoTag(origin.term());
      out.writeFixed64NoTag(timeMillis);
      for (Command command : commands) {
        write(out, command);
      }
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes;
  }

  private static void write(CodedOutputStream out, Command command) throws IOException {
    switch (command) {
      case Command.Put put -> message(out, PUT, put.request());
      case Command.DeleteRange delete -> {
        if (delete.isBounded()) {
          numbers(out, BOUNDED_DELETE_RANGE, delete.maxAnswerBytes());
          message(out, delete.request());
        } else {
          message(out, DELETE_RANGE, delete.request());
        }
      }
      case Command.Txn txn -> {
        if (txn.isBounded()) {
          numbers(out, BOUNDED_TXN, txn.maxRangeBytes());
          message(out, txn.request());
        } else {
          message(out, TXN, txn.request());
        }
      }
      case Command.Compact compact -> numbers(out, COMPACT, compact.revision());
      case Command.LeaseGrant grant -> numbers(out, LEASE_GRANT, grant.id(), grant.ttlSeconds());
      case Command.LeaseRevoke revoke -> numbers(out, LEASE_REVOKE, revoke.id());
      case Command.LeaseExpire expire -> numbers(out, LEASE_EXPIRE, expire.id());
      case Command.SetAlarm alarm ->
          message(out, alarm.active() ? ALARM_ON : ALARM_OFF, alarm.alarm());
      case Command.PublishMember publish -> message(out, PUBLISH_MEMBER, publish.member());
      case Command.ChangeMembers change -> message(out, kind(change.kind()), members(change));
      case Command.Auth auth -> {
        out.write((byte) AUTH);
        AuthCommandCodec.write(out, auth.command());
      }
      case Command.As as -> {
        out.write((byte) AS);
        out.writeStringNoTag(as.identity().user());
        out.writeFixed64NoTag(as.identity().revision());
        write(out, as.command());
      }
    }
  }

  /** The requests alias {@code bytes}. Throws IllegalStateException for an unknown format. */
  public static Entry decode(ByteString bytes) {
    CodedInputStream in = bytes.newCodedInput();
    in.enableAliasing(true);
    try {
      Origin origin = readOrigin(in);
      long time = in.readFixed64();
      List<Command> commands = new ArrayList<>();
      while (!in.isAtEnd()) {
        commands.add(read(in));
      }
      return new Entry(origin, time, commands);
    } catch (IOException e) {
      throw new UncheckedIOException("a log entry is damaged", e);
    }
  }

  /** Parses only the origin of an entry and skips its commands. */
  public static Origin originOf(ByteString bytes) {
    try {
      return readOrigin(bytes.newCodedInput());
    } catch (IOException e) {
      throw new UncheckedIOException("a log entry is damaged", e);
    }
  }

  private static Origin readOrigin(CodedInputStream in) throws IOException {
    int format = in.readRawByte();
    if (format != FORMAT) {
      throw new IllegalStateException(
          "log entry has unsupported format " + format + ", expected " + FORMAT);
    }
    return new Origin(in.readFixed64(), in.readFixed64(), in.readFixed64());
  }

  private static Command read(CodedInputStream in) throws IOException {
    int kind = in.readRawByte();
    return switch (kind) {
      case PUT -> new Command.Put(PutRequest.parseFrom(bytes(in)));
      case DELETE_RANGE -> new Command.DeleteRange(DeleteRangeRequest.parseFrom(bytes(in)));
      case TXN -> new Command.Txn(TxnRequest.parseFrom(bytes(in)));
      case BOUNDED_TXN -> {
        long maxRangeBytes = in.readFixed64();
        yield new Command.Txn(TxnRequest.parseFrom(bytes(in)), maxRangeBytes);
      }
      case BOUNDED_DELETE_RANGE -> {
        long maxAnswerBytes = in.readFixed64();
        yield new Command.DeleteRange(DeleteRangeRequest.parseFrom(bytes(in)), maxAnswerBytes);
      }
      case COMPACT -> new Command.Compact(in.readFixed64());
      case LEASE_GRANT -> new Command.LeaseGrant(in.readFixed64(), in.readFixed64());
      case LEASE_REVOKE -> new Command.LeaseRevoke(in.readFixed64());
      case ALARM_ON -> new Command.SetAlarm(AlarmMember.parseFrom(bytes(in)), true);
      case ALARM_OFF -> new Command.SetAlarm(AlarmMember.parseFrom(bytes(in)), false);
      case FOUND_CLUSTER -> members(ChangeMembers.Kind.FOUND, in);
      case ADD_MEMBER -> members(ChangeMembers.Kind.ADD, in);
      case REMOVE_MEMBER -> members(ChangeMembers.Kind.REMOVE, in);
      case PROMOTE_MEMBER -> members(ChangeMembers.Kind.PROMOTE, in);
      case UPDATE_MEMBER -> members(ChangeMembers.Kind.UPDATE, in);
      case PUBLISH_MEMBER -> new Command.PublishMember(Member.parseFrom(bytes(in)));
      case LEASE_EXPIRE -> new Command.LeaseExpire(in.readFixed64());
      case AUTH -> new Command.Auth(AuthCommandCodec.read(in));
      case AS -> new Command.As(new Identity(in.readString(), in.readFixed64()), read(in));
      default -> throw new IllegalStateException("log entry has a command of unknown kind " + kind);
    };
  }

  private static int kind(ChangeMembers.Kind kind) {
    return switch (kind) {
      case FOUND -> FOUND_CLUSTER;
      case ADD -> ADD_MEMBER;
      case REMOVE -> REMOVE_MEMBER;
      case PROMOTE -> PROMOTE_MEMBER;
      case UPDATE -> UPDATE_MEMBER;
    };
  }

  private static MemberListResponse members(ChangeMembers change) {
    return MemberListResponse.newBuilder().addAllMembers(change.members()).build();
  }

  private static ChangeMembers members(ChangeMembers.Kind kind, CodedInputStream in)
      throws IOException {
    return new ChangeMembers(kind, MemberListResponse.parseFrom(bytes(in)).getMembersList());
  }

  private static CodedInputStream bytes(CodedInputStream in) throws IOException {
    CodedInputStream message = in.readBytes().newCodedInput();
    message.enableAliasing(true);
    return message;
  }

  private static int message(MessageLite message) {
    int size = message.getSerializedSize();
    return CodedOutputStream.computeUInt32SizeNoTag(size) + size;
  }

  private static void message(CodedOutputStream out, int kind, MessageLite message)
      throws IOException {
    out.write((byte) kind);
    message(out, message);
  }

  private static void message(CodedOutputStream out, MessageLite message) throws IOException {
    out.writeUInt32NoTag(message.getSerializedSize());
    message.writeTo(out);
  }

  private static void numbers(CodedOutputStream out, int kind, long... numbers) throws IOException {
    out.write((byte) kind);
    for (long number : numbers) {
      out.writeFixed64NoTag(number);
    }
  }
}
