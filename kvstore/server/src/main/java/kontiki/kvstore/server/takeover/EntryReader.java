package kontiki.kvstore.server.takeover;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.kvstore.api.pb.AlarmMember;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.AuthRoleAddRequest;
import kontiki.kvstore.api.pb.AuthRoleDeleteRequest;
import kontiki.kvstore.api.pb.AuthRoleGrantPermissionRequest;
import kontiki.kvstore.api.pb.AuthRoleRevokePermissionRequest;
import kontiki.kvstore.api.pb.AuthUserAddRequest;
import kontiki.kvstore.api.pb.AuthUserChangePasswordRequest;
import kontiki.kvstore.api.pb.AuthUserDeleteRequest;
import kontiki.kvstore.api.pb.AuthUserGrantRoleRequest;
import kontiki.kvstore.api.pb.AuthUserRevokeRoleRequest;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.wal.RaftEntry;
import kontiki.kvstore.mvcc.AuthCommand;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Identity;

/**
 * Parses the Raft entries of etcd 3.4 to 3.6: an InternalRaftRequest (with one field set besides
 * the ID and header), a ConfChange, or a v2 API Request. Has no side effects.
 */
final class EntryReader {
  private static final Pattern MEMBER_ATTRIBUTES =
      Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");
  private static final String VERSION_2_KEYS = "/1";
  private static final Logged NOTHING = new Logged.Nothing();

  /**
   * The first byte of a nested Request, which is the tag of its ID. A top-level Request has its
   * method in this position.
   */
  private static final int NESTED = 1 << 3;

  private EntryReader() {}

  /**
   * @throws IOException if the entry is malformed or contains an unsupported request
   */
  static Logged read(RaftEntry entry) throws IOException {
    try {
      return switch (entry.type()) {
        case RaftEntry.NORMAL -> entry.data().isEmpty() ? NOTHING : request(entry.data());
        case RaftEntry.CHANGE_OF_MEMBERS -> changeOfMembers(entry.data());
        default -> throw new IOException("unknown entry type " + entry.type());
      };
    } catch (JsonParseException e) {
      throw new IOException("malformed member JSON", e);
    }
  }

  private static Logged request(ByteString data) throws IOException {
    CodedInputStream fields = data.newCodedInput();
    Logged asked = NOTHING;
    Identity who = Identity.NOBODY;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      int number = WireFormat.getTagFieldNumber(tag);
      if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        var unused = fields.skipField(tag);
        continue;
      }
      ByteString value = fields.readBytes();
      if (number == 2) {
        return version2(!value.isEmpty() && value.byteAt(0) == NESTED ? value : data);
      } else if (number == 100) {
        who = header(value);
      } else {
        asked = asked(number, value);
      }
    }
    return asked instanceof Logged.OfData(Command command) && !who.equals(Identity.NOBODY)
        ? new Logged.OfData(new Command.As(who, command))
        : asked;
  }

  private static Identity header(ByteString header) throws IOException {
    CodedInputStream fields = header.newCodedInput();
    String user = "";
    long revision = 0;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 2 -> user = fields.readStringRequireUtf8();
        case 3 -> revision = fields.readUInt64();
        default -> {
          var unused = fields.skipField(tag);
        }
      }
    }
    return new Identity(user, revision);
  }

  private static Logged asked(int field, ByteString value) throws IOException {
    return switch (field) {
      case 4 -> new Logged.OfData(new Command.Put(PutRequest.parseFrom(value)));
      case 5 -> new Logged.OfData(new Command.DeleteRange(DeleteRangeRequest.parseFrom(value)));
      case 6 -> new Logged.OfData(new Command.Txn(TxnRequest.parseFrom(value)));
      case 7 ->
          new Logged.OfData(new Command.Compact(CompactionRequest.parseFrom(value).getRevision()));
      case 8 -> {
        LeaseGrantRequest grant = LeaseGrantRequest.parseFrom(value);
        yield new Logged.OfData(new Command.LeaseGrant(grant.getID(), grant.getTTL()));
      }
      case 9 ->
          new Logged.OfData(new Command.LeaseRevoke(LeaseRevokeRequest.parseFrom(value).getID()));
      case 10 -> alarm(AlarmRequest.parseFrom(value));
      case 1301 -> introduction(value);
      // Ranges, lease checkpoints, logins, auth queries, the cluster version and downgrades.
      case 3, 11, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1302, 9900 -> NOTHING;
      default -> new Logged.OfData(new Command.Auth(users(field, value)));
    };
  }

  private static AuthCommand users(int field, ByteString value) throws IOException {
    return switch (field) {
      case 1000 -> new AuthCommand.Enable();
      case 1011 -> new AuthCommand.Disable();
      case 1100 -> new AuthCommand.UserAdd(AuthUserAddRequest.parseFrom(value));
      case 1101 -> new AuthCommand.UserDelete(AuthUserDeleteRequest.parseFrom(value));
      case 1103 ->
          new AuthCommand.UserChangePassword(AuthUserChangePasswordRequest.parseFrom(value));
      case 1104 -> new AuthCommand.UserGrantRole(AuthUserGrantRoleRequest.parseFrom(value));
      case 1105 -> new AuthCommand.UserRevokeRole(AuthUserRevokeRoleRequest.parseFrom(value));
      case 1200 -> new AuthCommand.RoleAdd(AuthRoleAddRequest.parseFrom(value));
      case 1201 -> new AuthCommand.RoleDelete(AuthRoleDeleteRequest.parseFrom(value));
      case 1203 ->
          new AuthCommand.RoleGrantPermission(AuthRoleGrantPermissionRequest.parseFrom(value));
      case 1204 ->
          new AuthCommand.RoleRevokePermission(AuthRoleRevokePermissionRequest.parseFrom(value));
      default -> throw new IOException("the request type is unknown to etcd 3.6 and earlier");
    };
  }

  private static Logged alarm(AlarmRequest request) {
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarmValue(request.getAlarmValue())
            .build();
    return request.getAction() == AlarmRequest.AlarmAction.GET
        ? NOTHING
        : new Logged.OfData(
            new Command.SetAlarm(alarm, request.getAction() == AlarmRequest.AlarmAction.ACTIVATE));
  }

  /**
   * Parses a ClusterMemberAttrSetRequest: the member ID, and attributes with the name and client
   * URLs.
   */
  private static Logged introduction(ByteString request) throws IOException {
    CodedInputStream fields = request.newCodedInput();
    Member.Builder said = Member.newBuilder();
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> said.setID(fields.readUInt64());
        case 2 -> attributes(fields.readBytes().newCodedInput(), said);
        default -> {
          var unused = fields.skipField(tag);
        }
      }
    }
    return new Logged.MemberIntroduced(said.getID(), said.getName(), said.getClientURLsList());
  }

  private static void attributes(CodedInputStream fields, Member.Builder said) throws IOException {
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> said.setName(fields.readStringRequireUtf8());
        case 2 -> said.addClientURLs(fields.readStringRequireUtf8());
        default -> {
          var unused = fields.skipField(tag);
        }
      }
    }
  }

  /** Parses a v2 Request, which etcd up to 3.5 uses to publish a member's client URLs. */
  private static Logged version2(ByteString request) throws IOException {
    CodedInputStream fields = request.newCodedInput();
    String verb = "";
    String path = "";
    String value = "";
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 2 -> verb = fields.readStringRequireUtf8();
        case 3 -> path = fields.readStringRequireUtf8();
        case 4 -> value = fields.readStringRequireUtf8();
        default -> {
          var unused = fields.skipField(tag);
        }
      }
    }
    Matcher attributes = MEMBER_ATTRIBUTES.matcher(path);
    if (verb.equals("PUT") && attributes.matches()) {
      Member said = MemberJson.member(MemberJson.object(value));
      return new Logged.MemberIntroduced(
          Long.parseUnsignedLong(attributes.group(1), 16),
          said.getName(),
          said.getClientURLsList());
    }
    boolean writes = verb.equals("PUT") || verb.equals("POST");
    return path.startsWith(VERSION_2_KEYS) && (writes || verb.equals("DELETE"))
        ? new Logged.OfVersion2(path, writes)
        : NOTHING;
  }

  /**
   * Parses a ConfChange: the type is field 2, the member ID field 3 and the member's JSON field 4.
   */
  private static Logged changeOfMembers(ByteString change) throws IOException {
    CodedInputStream fields = change.newCodedInput();
    int kind = 0;
    long id = 0;
    ByteString context = ByteString.EMPTY;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 2 -> kind = fields.readEnum();
        case 3 -> id = fields.readUInt64();
        case 4 -> context = fields.readBytes();
        default -> {
          var unused = fields.skipField(tag);
        }
      }
    }
    if (kind == 1) {
      return new Logged.MemberRemoved(id);
    }
    JsonObject json = MemberJson.object(context);
    Member member = MemberJson.member(json).toBuilder().setID(id).build();
    return switch (kind) {
      case 0, 3 ->
          MemberJson.flag(json, "isPromote")
              ? new Logged.MemberPromoted(id)
              : new Logged.MemberAdded(member);
      case 2 -> new Logged.MemberMoved(id, member.getPeerURLsList());
      default -> throw new IOException("unknown membership change type");
    };
  }
}
