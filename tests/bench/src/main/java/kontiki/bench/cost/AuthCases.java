package kontiki.bench.cost;

import java.util.ArrayList;
import java.util.List;
import kontiki.bench.cost.CostCase.Effect;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.AuthRoleAddRequest;
import kontiki.kvstore.api.pb.AuthRoleDeleteRequest;
import kontiki.kvstore.api.pb.AuthRoleGrantPermissionRequest;
import kontiki.kvstore.api.pb.AuthRoleListRequest;
import kontiki.kvstore.api.pb.AuthUserAddRequest;
import kontiki.kvstore.api.pb.AuthUserDeleteRequest;
import kontiki.kvstore.api.pb.AuthUserGetRequest;
import kontiki.kvstore.api.pb.AuthUserGrantRoleRequest;
import kontiki.kvstore.api.pb.AuthUserListRequest;
import kontiki.kvstore.api.pb.Permission;
import kontiki.kvstore.api.pb.RangeRequest;

/** Loads users and roles, and generates the cases that run with authentication. Stateless. */
final class AuthCases {
  private static final String USER = "user";
  private static final String TEMPORARY = "temporary";

  private AuthCases() {}

  /** Adds roles with one permission each, either for a user each or all for the client's user. */
  static void load(CostClient client, boolean userPerRole) {
    client.putKeys(CostClient.GROUPS, _ -> 0);
    for (String name : List.of("root", USER)) {
      addUser(client, name);
      addRole(client, name, CostClient.ALL);
      grantRole(client, name, name);
    }
    for (int i = 0; i < client.size; i++) {
      String name = "name" + i;
      addRole(client, name, KeyRange.prefix(name + "/"));
      if (userPerRole) {
        addUser(client, name);
      }
      grantRole(client, userPerRole ? name : USER, name);
    }
    client.enableAuth(USER);
  }

  static List<CostCase> generate(CaseDraws draws) {
    var cases = new ArrayList<CostCase>();
    cases.add(KvCases.range(KvCases.Span.KEY, RangeRequest.newBuilder(), false));
    draws.addTo(cases, 1, () -> KvCases.drawPut(draws));
    draws.addTo(cases, 1, () -> KvCases.drawTxn(draws));
    cases.add(
        new CostCase(
            "user list",
            Effect.READS,
            (client, _) ->
                client.auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersCount()));
    cases.add(
        new CostCase(
            "role list",
            Effect.READS,
            (client, _) ->
                client.auth().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesCount()));
    cases.add(
        new CostCase(
            "user get",
            Effect.READS,
            (client, _) ->
                client
                    .auth()
                    .userGet(AuthUserGetRequest.newBuilder().setName(USER).build())
                    .getRolesCount()));
    cases.add(
        new CostCase(
            "authenticate",
            Effect.WRITES,
            (client, _) -> {
              client.logIn(USER);
              return 1;
            }));
    cases.add(
        new CostCase(
            "user add, grant and delete",
            Effect.WRITES,
            (client, _) -> {
              addUser(client, TEMPORARY);
              grantRole(client, TEMPORARY, USER);
              client
                  .auth()
                  .userDelete(AuthUserDeleteRequest.newBuilder().setName(TEMPORARY).build());
              return 1;
            }));
    // The read pays for a permission cache that the change has invalidated.
    cases.add(
        new CostCase(
            "role add, grant, use and delete",
            Effect.WRITES,
            (client, _) -> {
              var range = KeyRange.prefix(TEMPORARY);
              addRole(client, TEMPORARY, range);
              grantRole(client, USER, TEMPORARY);
              long count =
                  client
                      .kv()
                      .range(RangeRequest.newBuilder().setKey(range.key()).build())
                      .getCount();
              client
                  .auth()
                  .roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(TEMPORARY).build());
              return count;
            }));
    return cases;
  }

  private static void addUser(CostClient client, String name) {
    client.auth().userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
  }

  private static void addRole(CostClient client, String name, KeyRange range) {
    client.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(name);
    grant
        .getPermBuilder()
        .setPermType(Permission.Type.READWRITE)
        .setKey(range.key())
        .setRangeEnd(range.end());
    client.auth().roleGrantPermission(grant.build());
  }

  private static void grantRole(CostClient client, String user, String role) {
    client
        .auth()
        .userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
  }
}
