package kontiki.kvstore.cli;

import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.util.function.Function;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.AuthenticateRequest;
import kontiki.kvstore.api.pb.AuthenticateResponse;
import org.jspecify.annotations.Nullable;

/** A user name and password, or a token that was issued elsewhere. */
record UserCredentials(String user, String password, String token) {
  /**
   * Parses {@code NAME[:PASSWORD]} and a password flag, and prompts if neither has a password.
   * Returns null if no user is given.
   */
  static @Nullable UserCredentials of(
      @Nullable String user, @Nullable String password, String prompt, InputStream in) {
    if (user == null || user.isEmpty()) {
      return null;
    }
    if (password != null && !password.isEmpty()) {
      return new UserCredentials(user, password);
    }
    int colon = user.indexOf(':');
    return colon >= 0
        ? new UserCredentials(user.substring(0, colon), user.substring(colon + 1))
        : new UserCredentials(user, PasswordReader.read(prompt, in));
  }

  /**
   * Requests an auth token. Like etcd's client, returns null if authentication is disabled or the
   * password is empty.
   *
   * @throws KvCommandException if the store rejects the request (exit code 2, as in etcdctl)
   */
  @Nullable String authenticate(Function<AuthenticateRequest, AuthenticateResponse> authenticator) {
    if (!token.isEmpty()) {
      return token;
    }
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

  UserCredentials(String user, String password) {
    this(user, password, "");
  }

  /** Omits the password and the token. */
  @Override
  public String toString() {
    return "UserCredentials[user=" + user + "]";
  }
}
