package kontiki.kvstore.junit;

import io.grpc.Channel;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AuthDisableRequest;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthRoleDeleteRequest;
import kontiki.kvstore.api.pb.AuthRoleListRequest;
import kontiki.kvstore.api.pb.AuthUserDeleteRequest;
import kontiki.kvstore.api.pb.AuthUserListRequest;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseLeasesRequest;
import kontiki.kvstore.api.pb.LeaseStatus;

/** Deletes all users, roles, leases and keys from a store through the client API. */
final class JunitEtcdCleaner {
  private JunitEtcdCleaner() {}

  static void clear(KvClient client) {
    Channel channel = client.channel();
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
    auth.authDisable(AuthDisableRequest.getDefaultInstance());
    for (String user : auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      auth.userDelete(AuthUserDeleteRequest.newBuilder().setName(user).build());
    }
    for (String role : auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role).build());
    }
    for (LeaseStatus lease :
        LeaseGrpc.newBlockingStub(channel)
            .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
            .getLeasesList()) {
      client.leaseRevoke(lease.getID());
    }
    KeyRange all = KeyRange.all();
    client.delete(DeleteRangeRequest.newBuilder().setKey(all.key()).setRangeEnd(all.end()).build());
  }
}
