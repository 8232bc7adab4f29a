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
 * Parses the Raft entries of etcd 3.4 to 3.7: an InternalRaftRequest (with one field set besides
 * the ID and header), a ConfChange, or a v2 API Request. Has no side effects.
 */
final class EtcdEntryParser {
  private static final Pattern MEMBER_ATTRIBUTES =
      Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");
  private static final String VERSION_2_KEYS = "/1";
  private static final EtcdLogOperation NOTHING = new EtcdLogOperation.NoOp();

  /** A nested Request starts with this tag of its ID. A top-level Request has its method there. */
  private static final int NESTED = 1 << 3;

  private EtcdEntryParser() {}

  /**
   * @throws IOException if the entry is malformed or contains an unsupported request
   */
  static EtcdLogOperation read(RaftEntry entry) throws IOException {
    try {
      return switch (entry.type()) {
        case RaftEntry.NORMAL -> entry.data().isEmpty() ? NOTHING : request(entry.data());
        case RaftEntry.CHANGE_OF_MEMBERS -> confChange(entry.data());
        default -> throw new IOException("unknown entry type " + entry.type());
      };
    } catch (JsonParseException e) {
      throw new IOException("malformed member JSON", e);
    }
  }

  private static EtcdLogOperation request(ByteString data) throws IOException {
    CodedInputStream fields = data.newCodedInput();
    EtcdLogOperation operation = NOTHING;
    Identity caller = Identity.NOBODY;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      int number = WireFormat.getTagFieldNumber(tag);
      if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        var _ = fields.skipField(tag);
        continue;
      }
      ByteString value = fields.readBytes();
      if (number == 2) {
        return version2(!value.isEmpty() && value.byteAt(0) == NESTED ? value : data);
      } else if (number == 100) {
        caller = header(value);
      } else {
        operation = parseOperation(number, value);
      }
    }
    return operation instanceof EtcdLogOperation.DataChange(Command command)
            && !caller.equals(Identity.NOBODY)
        ? new EtcdLogOperation.DataChange(new Command.As(caller, command))
        : operation;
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
          var _ = fields.skipField(tag);
        }
      }
    }
    return new Identity(user, revision);
  }

  private static EtcdLogOperation parseOperation(int field, ByteString value) throws IOException {
    return switch (field) {
      case 4 -> new EtcdLogOperation.DataChange(new Command.Put(PutRequest.parseFrom(value)));
      case 5 ->
          new EtcdLogOperation.DataChange(
              new Command.DeleteRange(DeleteRangeRequest.parseFrom(value)));
      case 6 -> new EtcdLogOperation.DataChange(new Command.Txn(TxnRequest.parseFrom(value)));
      case 7 ->
          new EtcdLogOperation.DataChange(
              new Command.Compact(CompactionRequest.parseFrom(value).getRevision()));
      case 8 -> {
        LeaseGrantRequest grant = LeaseGrantRequest.parseFrom(value);
        yield new EtcdLogOperation.DataChange(
            new Command.LeaseGrant(grant.getID(), grant.getTTL()));
      }
      case 9 ->
          new EtcdLogOperation.DataChange(
              new Command.LeaseRevoke(LeaseRevokeRequest.parseFrom(value).getID()));
      case 10 -> alarm(AlarmRequest.parseFrom(value));
      case 1301 -> memberAttributes(value);
      // Ranges, lease checkpoints, logins, auth queries, the cluster version and downgrades.
      case 3, 11, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1302, 9900 -> NOTHING;
      default -> new EtcdLogOperation.DataChange(new Command.Auth(authCommand(field, value)));
    };
  }

  private static AuthCommand authCommand(int field, ByteString value) throws IOException {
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
      default -> throw new IOException("the request type is unknown to etcd 3.7 and earlier");
    };
  }

  private static EtcdLogOperation alarm(AlarmRequest request) {
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarmValue(request.getAlarmValue())
            .build();
    return request.getAction() == AlarmRequest.AlarmAction.GET
        ? NOTHING
        : new EtcdLogOperation.DataChange(
            new Command.SetAlarm(alarm, request.getAction() == AlarmRequest.AlarmAction.ACTIVATE));
  }

  /** Parses a ClusterMemberAttrSetRequest: the ID, and attributes with the name and client URLs. */
  private static EtcdLogOperation memberAttributes(ByteString request) throws IOException {
    CodedInputStream fields = request.newCodedInput();
    Member.Builder published = Member.newBuilder();
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> published.setID(fields.readUInt64());
        case 2 -> attributes(fields.readBytes().newCodedInput(), published);
        default -> {
          var _ = fields.skipField(tag);
        }
      }
    }
    return new EtcdLogOperation.MemberPublished(
        published.getID(), published.getName(), published.getClientURLsList());
  }

  private static void attributes(CodedInputStream fields, Member.Builder published)
      throws IOException {
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 1 -> published.setName(fields.readStringRequireUtf8());
        case 2 -> published.addClientURLs(fields.readStringRequireUtf8());
        default -> {
          var _ = fields.skipField(tag);
        }
      }
    }
  }

  /** Parses a v2 Request, which etcd up to 3.5 uses to publish a member's client URLs. */
  private static EtcdLogOperation version2(ByteString request) throws IOException {
    CodedInputStream fields = request.newCodedInput();
    String method = "";
    String path = "";
    String value = "";
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case 2 -> method = fields.readStringRequireUtf8();
        case 3 -> path = fields.readStringRequireUtf8();
        case 4 -> value = fields.readStringRequireUtf8();
        default -> {
          var _ = fields.skipField(tag);
        }
      }
    }
    Matcher attributes = MEMBER_ATTRIBUTES.matcher(path);
    if (method.equals("PUT") && attributes.matches()) {
      Member published = MemberJson.member(MemberJson.object(value));
      return new EtcdLogOperation.MemberPublished(
          Long.parseUnsignedLong(attributes.group(1), 16),
          published.getName(),
          published.getClientURLsList());
    }
    boolean writes = method.equals("PUT") || method.equals("POST");
    return path.startsWith(VERSION_2_KEYS) && (writes || method.equals("DELETE"))
        ? new EtcdLogOperation.V2KeyChange(path, writes)
        : NOTHING;
  }

  /** The type is field 2, the member ID is field 3 and the member's JSON is field 4. */
  private static EtcdLogOperation confChange(ByteString change) throws IOException {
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
          var _ = fields.skipField(tag);
        }
      }
    }
    if (kind == 1) {
      return new EtcdLogOperation.MemberRemoved(id);
    }
    JsonObject json = MemberJson.object(context);
    Member member = MemberJson.member(json).toBuilder().setID(id).build();
    return switch (kind) {
      case 0, 3 ->
          MemberJson.flag(json, "isPromote")
              ? new EtcdLogOperation.MemberPromoted(id)
              : new EtcdLogOperation.MemberAdded(member);
      case 2 -> new EtcdLogOperation.MemberUpdated(id, member.getPeerURLsList());
      default -> throw new IOException("unknown membership change type");
    };
  }
}
