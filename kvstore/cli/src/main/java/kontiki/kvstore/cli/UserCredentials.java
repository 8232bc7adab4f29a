package kontiki.kvstore.cli;

import io.grpc.StatusRuntimeException;
import java.util.function.Function;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.AuthenticateRequest;
import kontiki.kvstore.api.pb.AuthenticateResponse;
import org.jspecify.annotations.Nullable;

/** A user name and password. */
record UserCredentials(String user, String password) {
  /**
   * Requests an auth token. Like etcd's client, returns null if authentication is disabled or the
   * password is empty.
   *
   * @throws KvCommandException if the store rejects the request (exit code 2, as in etcdctl)
   */
  @Nullable String authenticate(Function<AuthenticateRequest, AuthenticateResponse> authenticator) {
    if (user.isEmpty() || password.isEmpty()) {
      return null;
    }
    try {
      return authenticator
          .apply(AuthenticateRequest.newBuilder().setName(user).setPassword(password).build())
          .getToken();
    } catch (StatusRuntimeException e) {
      if (EtcdError.AUTH_NOT_ENABLED.matches(e.getStatus())) {
        return null;
      }
      throw new KvCommandException(
          KvCommandException.ExitCode.BAD_CONNECTION,
          KvCommandException.statusMessage(e.getStatus()),
          e);
    }
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "UserCredentials[user=" + user + "]";
  }
}
