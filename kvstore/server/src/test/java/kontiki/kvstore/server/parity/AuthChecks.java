package kontiki.kvstore.server.parity;

import static kontiki.kvstore.server.parity.RangeChecks.ALL;

import io.grpc.Metadata;
import java.util.List;
import kontiki.kvstore.api.pb.AuthenticateResponse;

/**
 * Parity checks for the codes and messages of the auth API. Another test compares etcdctl's output.
 */
final class AuthChecks {
  private static final String COMMANDS = "AuthParityTest.outputMatchesEtcd";

  private AuthChecks() {}

  static List<ParityCheck> rows() {
    return List.of(
        ParityCheck.of(
                67, "auth: enabling needs the user root with the role root", AuthChecks::enabling)
            .alsoCoveredBy(COMMANDS),
        ParityCheck.of(68, "auth: users, roles and range permissions", AuthChecks::users)
            .alsoCoveredBy(COMMANDS),
        ParityCheck.of(69, "auth: put, txn, prev_kv, watch, lease", AuthChecks::permissions)
            .alsoCoveredBy(COMMANDS),
        ParityCheck.of(70, "auth: simple and JWT tokens", AuthChecks::tokens)
            .alsoCoveredBy(
                "AuthClusterTest.tokenIsValidOnEveryMember",
                "AuthClusterTest.jwtSurvivesRestartButNotAuthChange",
                "JwtTokenProviderTest.rejectsExpiredOrTamperedToken"),
        ParityCheck.coveredElsewhere(
            71,
            "auth: the certificate's common name is the user, except through the JSON gateway",
            COMMANDS,
            "AuthClusterTest.gatewayAuthenticatesOnlyByToken"));
  }

  private static void enabling(ScriptSession session) {
    session.send("AuthDisable");
    session.send("Authenticate name:'root' password:'x'");
    session.send("AuthEnable");
    session.send("UserAdd name:'root' password:'x'");
    session.send("AuthEnable");
    session.send("UserGrantRole user:'root' role:'root'");
    session.send("RoleAdd name:'root'");
    session.send("UserGrantRole user:'root' role:'root'");
    session.send("AuthEnable");
    session.send("AuthEnable");
    // Without a token, this client is authenticated by its certificate, as root.
    session.send("UserDelete name:'root'");
    session.send("UserRevokeRole name:'root' role:'root'");
    session.send("RoleDelete role:'root'");
    session.send("AuthDisable");
    session.as("token", "nonsense");
    session.send("Range key:'a'");
    session.asAnonymous();
  }

  private static void token(ScriptSession session, String user) {
    session.asAnonymous();
    String login = "Authenticate name:'" + user + "' password:'x'";
    if (session.send(login, "token", "revision") instanceof AuthenticateResponse response) {
      session.as("token", response.getToken());
    }
  }

  private static void users(ScriptSession session) {
    session.send("UserAdd name:'ann' password:'x'");
    session.expectFromStore(
        "RoleGrantPermission name:'r'", "INVALID_ARGUMENT: etcdserver: permission not given");
    for (String request :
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
      session.send(request);
    }
  }

  private static void permissions(ScriptSession session) {
    session.fill("r/1", "secret", "blind", "w/1");
    session.send("LeaseGrant ID:1 TTL:600");
    session.send("Put key:'secret' lease:1");
    session.send("AuthEnable");
    token(session, "ann");
    for (String request :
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
      session.send(request, "TTL");
    }
    // Security holes that later etcd versions have fixed.
    for (String request :
        List.of(
            "Txn success { request_put { key:'blind' prev_kv:true } }",
            "Compact revision:1",
            "LeaseTimeToLive ID:1 keys:true",
            "LeaseLeases")) {
      session.expectFromStore(request, "PERMISSION_DENIED: etcdserver: permission denied");
    }
    var watch = session.open("Watch");
    watch.send("create_request { key:'secret' }").receive();
    watch.send("create_request { key:'r/' range_end:'r0' }").receive();
    session.asAnonymous();
    session.send("Range " + ALL + " keys_only:true");
    session.fill("r/2");
    watch.receive();
    session.send("AuthDisable");
  }

  private static void tokens(ScriptSession session) {
    session.send("AuthEnable");
    token(session, "root");
    session.send("UserList");
    session.asAnonymous();
    for (String request :
        List.of(
            "Authenticate name:'ann' password:'wrong'",
            "Authenticate name:'none' password:'x'",
            "Authenticate name:'cn' password:'x'",
            "Authenticate")) {
      session.send(request);
    }
    session.as("token", "nonsense");
    session.send("Range key:'a'");
    session.send("Put key:'a'");
    session.send("UserList");
    String invalid = "UNAUTHENTICATED: etcdserver: invalid auth token";
    session.expectFromStore("Status", invalid);
    session.expectFromStore("MemberList", invalid);
    session.send("LeaseGrant ID:9 TTL:60");
    token(session, "ann");
    session.send("Range key:'r/1'");
    Metadata ann = session.identity();
    session.asAnonymous();
    session.send("UserChangePassword name:'ann' password:'y'");
    session.as(ann);
    session.send("Range key:'r/1'");
    session.asAnonymous();
    session.send("UserDelete name:'ann'");
    session.send("RoleDelete role:'r'");
    session.send("AuthDisable");
  }
}
