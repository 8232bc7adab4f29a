package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;

/**
 * Authorizes one caller's requests against the users and roles of one store state. Each method
 * returns normally if the request is permitted and throws {@link RefusedException} otherwise.
 */
public final class Access {
  private final AuthState auth;
  private final EngineView view;
  private final Identity caller;

  Access(AuthState auth, EngineView view, Identity caller) {
    this.auth = auth;
    this.view = view;
    this.caller = caller;
  }

  public void check(RangeRequest request) {
    read(request.getKey(), request.getRangeEnd());
  }

  /**
   * Requires read permission on a range; also used for watches. {@code end} is as in {@link
   * kontiki.kvstore.api.KeyRange}.
   */
  public void read(ByteString key, ByteString end) {
    auth.requireRead(caller, key, end);
  }

  public void check(PutRequest request) {
    auth.requireWrite(caller, request.getKey(), ByteString.EMPTY);
    // A lease controls the lifetime of all its keys, so using it requires write access to them.
    leaseWrites(request.getLease());
    if (request.getPrevKv()) {
      read(request.getKey(), ByteString.EMPTY);
    }
  }

  public void check(DeleteRangeRequest request) {
    auth.requireWrite(caller, request.getKey(), request.getRangeEnd());
    if (request.getPrevKv()) {
      read(request.getKey(), request.getRangeEnd());
    }
  }

  /** Checks both branches, regardless of which one would run. */
  public void check(TxnRequest request) {
    if (!auth.enabled()) {
      return;
    }
    for (Compare compare : request.getCompareList()) {
      read(compare.getKey(), compare.getRangeEnd());
    }
    request.getSuccessList().forEach(this::check);
    request.getFailureList().forEach(this::check);
  }

  private void check(RequestOp op) {
    switch (op.getRequestCase()) {
      case REQUEST_RANGE -> check(op.getRequestRange());
      case REQUEST_PUT -> check(op.getRequestPut());
      case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
      case REQUEST_TXN -> check(op.getRequestTxn());
      case REQUEST_NOT_SET -> {}
    }
  }

  /** Requires write permission on all the lease's keys. Always passes for lease 0 (no lease). */
  public void leaseWrites(long lease) {
    if (lease != 0 && !auth.isAdmin(caller)) {
      LeaseTable.forEachKey(view, lease, key -> auth.requireWrite(caller, key, ByteString.EMPTY));
    }
  }

  /** Requires read permission on every key attached to the lease. */
  public void leaseReads(long lease) {
    if (!auth.isAdmin(caller)) {
      LeaseTable.forEachKey(view, lease, key -> read(key, ByteString.EMPTY));
    }
  }

  /** Requires an authenticated caller, which need not be an existing user. */
  public void authenticated() {
    auth.requireAuthenticated(caller);
  }

  /** Requires the root role. */
  public void admin() {
    auth.requireAdmin(caller);
  }

  /** Requires that the caller is the given user or has the root role. */
  public void self(String user) {
    if (!caller.user().equals(user)) {
      admin();
    }
  }

  /** Requires that the caller has the given role or the root role. */
  public void hasRole(String role) {
    var user = auth.user(caller.user());
    if (user == null || !user.getRolesList().contains(role)) {
      admin();
    }
  }
}
