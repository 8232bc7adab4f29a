package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.ReadRows.ALL;

import io.grpc.Metadata;
import java.util.List;
import kontiki.kvstore.api.pb.AuthenticateResponse;

/**
 * Parity checks for the codes and messages of the auth API. Another test compares etcdctl's output.
 */
final class AuthRows {
  private static final String COMMANDS = "AuthParityTest.everyAnswerIsEtcds";

  private AuthRows() {}

  static List<Row> rows() {
    return List.of(
        Row.of(67, "auth: it needs the user root with the role root", AuthRows::enabling)
            .and(COMMANDS),
        Row.of(68, "auth: users, roles and permissions of ranges", AuthRows::users).and(COMMANDS),
        Row.of(69, "auth: put, transaction, previous value, watch, lease", AuthRows::permissions)
            .and(COMMANDS),
        Row.of(70, "auth: tokens, simple and signed", AuthRows::tokens)
            .and(
                "AuthClusterTest.aTokenIsGoodAtEveryMember",
                "AuthClusterTest.aSignedTokenOutlivesTheMemberAndNoChangeOfUsers",
                "JwtTokenProviderTest.rejectsExpiredOrTamperedToken"),
        Row.shown(
            71,
            "auth: the certificate's common name is a user, but not through the gateway",
            COMMANDS,
            "AuthClusterTest.throughTheGatewayOnlyTokensCount"));
  }

  private static void enabling(Talk talk) {
    talk.ask("AuthDisable");
    talk.ask("Authenticate name:'root' password:'x'");
    talk.ask("AuthEnable");
    talk.ask("UserAdd name:'root' password:'x'");
    talk.ask("AuthEnable");
    talk.ask("UserGrantRole user:'root' role:'root'");
    talk.ask("RoleAdd name:'root'");
    talk.ask("UserGrantRole user:'root' role:'root'");
    talk.ask("AuthEnable");
    talk.ask("AuthEnable");
    // Without a token, this client is authenticated by its certificate, as root.
    talk.ask("UserDelete name:'root'");
    talk.ask("UserRevokeRole name:'root' role:'root'");
    talk.ask("RoleDelete role:'root'");
    talk.ask("AuthDisable");
    talk.as("token", "nonsense");
    talk.ask("Range key:'a'");
    talk.asNobody();
  }

  private static void token(Talk talk, String user) {
    talk.asNobody();
    String login = "Authenticate name:'" + user + "' password:'x'";
    if (talk.ask(login, "token", "revision") instanceof AuthenticateResponse answer) {
      talk.as("token", answer.getToken());
    }
  }

  private static void users(Talk talk) {
    talk.ask("UserAdd name:'ann' password:'x'");
    talk.fact("RoleGrantPermission name:'r'", "INVALID_ARGUMENT: etcdserver: permission not given");
    for (String question :
        List.of(
            "UserAdd name:'ann' password:'x'",
            "UserAdd password:'x'",
            "UserAdd name:'cn' options { no_password:true }",
            "UserAdd name:'empty'",
            "UserList",
            "UserGet name:'ann'",
            "UserGet name:'none'",
            "UserDelete name:'none'",
            "UserDelete name:'empty'",
            "UserChangePassword name:'none' password:'x'",
            "RoleAdd name:'r'",
            "RoleAdd name:'r'",
            "RoleAdd",
            "RoleGet role:'none'",
            "RoleDelete role:'none'",
            "RoleGrantPermission name:'none' perm { key:'a' }",
            "RoleGrantPermission name:'r' perm { permType:READ key:'r/' range_end:'r0' }",
            "RoleGrantPermission name:'r' perm { permType:READWRITE key:'w/' range_end:'w0' }",
            "RoleGrantPermission name:'r' perm { permType:WRITE key:'blind' }",
            "RoleRevokePermission role:'r' key:'none'",
            "RoleRevokePermission role:'none' key:'none'",
            "RoleGet role:'r'",
            "RoleList",
            "UserGrantRole user:'ann' role:'none'",
            "UserGrantRole user:'none' role:'r'",
            "UserRevokeRole name:'ann' role:'r'",
            "UserRevokeRole name:'none' role:'r'",
            "UserGrantRole user:'ann' role:'r'",
            "UserGrantRole user:'ann' role:'r'",
            "UserGet name:'ann'")) {
      talk.ask(question);
    }
  }

  private static void permissions(Talk talk) {
    talk.fill("r/1", "secret", "blind", "w/1");
    talk.ask("LeaseGrant ID:1 TTL:600");
    talk.ask("Put key:'secret' lease:1");
    talk.ask("AuthEnable");
    token(talk, "ann");
    for (String question :
        List.of(
            "Range key:'r/1'",
            "Range key:'r/' range_end:'r0'",
            "Range key:'r/' range_end:'r1'",
            "Range " + ALL,
            "Range key:'secret' serializable:true",
            "Range key:'blind'",
            "Put key:'blind'",
            "Put key:'blind' prev_kv:true",
            "Put key:'r/1'",
            "Put key:'w/1' prev_kv:true",
            "Put key:'w/1' lease:1",
            "DeleteRange key:'w/1' prev_kv:true",
            "DeleteRange key:'blind' prev_kv:true",
            "DeleteRange " + ALL,
            "Txn compare { key:'secret' target:VERSION } success { request_range { key:'r/1' } }",
            "Txn success { request_put { key:'w/1' } } failure { request_put { key:'secret' } }",
            "Txn compare { key:'r/1' target:VERSION } failure { request_range { key:'r/1' } }",
            "LeaseRevoke ID:1",
            "UserList",
            "UserGet name:'ann'",
            "UserGet name:'root'",
            "RoleGet role:'r'",
            "RoleGet role:'root'",
            "AuthDisable")) {
      talk.ask(question, "TTL");
    }
    // Security holes that later etcd versions have fixed.
    for (String question :
        List.of(
            "Txn success { request_put { key:'blind' prev_kv:true } }",
            "Compact revision:1",
            "LeaseTimeToLive ID:1 keys:true",
            "LeaseLeases")) {
      talk.fact(question, "PERMISSION_DENIED: etcdserver: permission denied");
    }
    var watch = talk.open("Watch");
    watch.say("create_request { key:'secret' }").hear();
    watch.say("create_request { key:'r/' range_end:'r0' }").hear();
    talk.asNobody();
    talk.ask("Range " + ALL + " keys_only:true");
    talk.fill("r/2");
    watch.hear();
    talk.ask("AuthDisable");
  }

  private static void tokens(Talk talk) {
    talk.ask("AuthEnable");
    token(talk, "root");
    talk.ask("UserList");
    talk.asNobody();
    for (String question :
        List.of(
            "Authenticate name:'ann' password:'wrong'",
            "Authenticate name:'none' password:'x'",
            "Authenticate name:'cn' password:'x'",
            "Authenticate")) {
      talk.ask(question);
    }
    talk.as("token", "nonsense");
    talk.ask("Range key:'a'");
    talk.ask("Put key:'a'");
    talk.ask("UserList");
    String invalid = "UNAUTHENTICATED: etcdserver: invalid auth token";
    talk.fact("Status", invalid);
    talk.fact("MemberList", invalid);
    talk.ask("LeaseGrant ID:9 TTL:60");
    token(talk, "ann");
    talk.ask("Range key:'r/1'");
    Metadata ann = talk.identity();
    talk.asNobody();
    talk.ask("UserChangePassword name:'ann' password:'y'");
    talk.as(ann);
    talk.ask("Range key:'r/1'");
    talk.asNobody();
    talk.ask("UserDelete name:'ann'");
    talk.ask("RoleDelete role:'r'");
    talk.ask("AuthDisable");
  }
}
