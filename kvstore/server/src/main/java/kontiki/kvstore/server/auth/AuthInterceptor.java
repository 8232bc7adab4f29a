package kontiki.kvstore.server.auth;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.mvcc.Access;
import kontiki.kvstore.mvcc.AuthState;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Identity;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.mvcc.StoreClosedException;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.pki.transport.GrpcPeer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates requests while auth is enabled, by token or else by the common name of the client
 * certificate. Writes carry the caller's identity into the raft log and are authorized when
 * applied. Reads are authorized against the view they read. Administrative requests are rejected
 * here unless the caller has the root role. With auth disabled, the cost is a single state lookup.
 * Thread-safe; a call may block on a read barrier.
 */
public final class AuthInterceptor implements ServerInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> GATEWAY =
      Metadata.Key.of("grpcgateway-accept", Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<Credentials> CREDENTIALS = Context.key("credentials");

  /** A call's credentials. The common name is the client certificate's, or null if none applies. */
  private record Credentials(@Nullable String token, @Nullable String commonName) {}

  private final RaftNode node;
  private final TokenProvider tokens;
  private final UnknownEtcdUserLogger unknownUsers = new UnknownEtcdUserLogger();

  public AuthInterceptor(RaftNode node, TokenProvider tokens) {
    this.node = node;
    this.tokens = tokens;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    AuthState auth;
    try {
      auth = node.store().auth();
    } catch (StoreClosedException e) {
      return reject(call, EtcdError.STOPPED);
    }
    // A stream may still be open when auth is enabled later.
    if (!auth.enabled() && call.getMethodDescriptor().getType() == MethodType.UNARY) {
      return next.startCall(call, headers);
    }
    Credentials credentials = credentials(call, headers);
    if (auth.enabled()) {
      try {
        authorize(RequiredAccess.of(call.getMethodDescriptor().getFullMethodName()), credentials);
      } catch (RefusedException e) {
        return reject(call, e.error());
      }
    }
    return Contexts.interceptCall(
        Context.current().withValue(CREDENTIALS, credentials), call, headers, next);
  }

  private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, EtcdError error) {
    call.close(error.status(), new Metadata());
    return new ServerCall.Listener<>() {};
  }

  private void authorize(RequiredAccess required, Credentials credentials) {
    if (required == RequiredAccess.CHECKED_BY_SERVICE) {
      return;
    }
    try (StoreView view = node.store().view()) {
      Identity identity = identity(credentials, view.auth());
      if (required == RequiredAccess.ROOT) {
        view.access(identity).admin();
      } else {
        requireUser(view, identity);
      }
    }
  }

  /** A certificate can have any common name, so an unknown user is treated as anonymous. */
  private static void requireUser(StoreView view, Identity identity) {
    view.access(identity).authenticated();
    if (view.auth().enabled() && view.auth().user(identity.user()) == null) {
      throw new RefusedException(EtcdError.USER_EMPTY);
    }
  }

  /**
   * Returns the permissions in this view of the caller, who must be an existing user.
   *
   * @throws RefusedException if the caller is not a user or the token is invalid
   */
  public Access userAccess(StoreView view) {
    Identity identity = caller(view.auth());
    requireUser(view, identity);
    return view.access(identity);
  }

  /** Proposes the command for the caller. Errors are returned as {@link Outcome.Refused}. */
  public CompletableFuture<Outcome> propose(Command command) {
    return propose(command, node.proposer()::propose);
  }

  /** Proposes the command through the given proposer, such as the quota check. */
  public CompletableFuture<Outcome> propose(
      Command command, Function<Command, CompletableFuture<Outcome>> proposer) {
    AuthState auth = node.store().auth();
    if (!auth.enabled()) {
      return proposer.apply(command);
    }
    try {
      return proposer.apply(new Command.As(caller(auth), command));
    } catch (RefusedException e) {
      return CompletableFuture.completedFuture(new Outcome.Refused(e.error()));
    }
  }

  /** Returns the caller's permissions, or throws RefusedException if the token is invalid. */
  public Access access(StoreView view) {
    return view.access(caller(view.auth()));
  }

  /** Throws RefusedException unless the caller currently has the root role. */
  public void requireAdmin() {
    if (node.store().auth().enabled()) {
      try (StoreView view = node.store().view()) {
        access(view).admin();
      }
    }
  }

  /**
   * Returns the caller's identity, or {@link Identity#NOBODY} if auth is disabled.
   *
   * @throws RefusedException if the caller's token is invalid
   */
  public Identity caller(AuthState auth) {
    if (!auth.enabled()) {
      return Identity.NOBODY;
    }
    Credentials credentials = CREDENTIALS.get();
    if (credentials == null) {
      // Auth was enabled after this call started. The client's retry will be authenticated.
      throw new RefusedException(EtcdError.AUTH_OLD_REVISION);
    }
    return identity(credentials, auth);
  }

  private Identity identity(Credentials credentials, AuthState auth) {
    if (credentials.token != null) {
      return verifyToken(credentials.token, auth);
    }
    if (credentials.commonName == null) {
      return Identity.NOBODY;
    }
    if (!credentials.commonName.isEmpty() && auth.user(credentials.commonName) == null) {
      unknownUsers.warnOnce(credentials.commonName);
    }
    return new Identity(credentials.commonName, auth.revision());
  }

  private Identity verifyToken(String token, AuthState auth) {
    Identity verified = tokens.verify(token, auth);
    if (verified == null
        && tokens instanceof SimpleTokenProvider
        && awaitTokenIndex(SimpleTokenProvider.indexOf(token))) {
      // Another member issued the token, and its entry had not been applied here yet.
      verified = tokens.verify(token, auth);
    }
    if (verified == null) {
      throw new RefusedException(EtcdError.INVALID_AUTH_TOKEN);
    }
    return verified;
  }

  /** Waits until the token issued at this log index, if any, is known to this member. */
  private boolean awaitTokenIndex(long index) {
    return index >= 0
        && (node.reads().hasApplied(index)
            || !(node.reads().barrier().join() instanceof Outcome.Refused));
  }

  private static Credentials credentials(ServerCall<?, ?> call, Metadata headers) {
    String token = headers.get(TOKEN);
    if (token == null) {
      token = headers.get(AUTHORIZATION);
    }
    if (token != null && token.startsWith("Bearer ")) {
      token = token.substring("Bearer ".length());
    }
    // A gateway's certificate would authenticate all of the gateway's users.
    boolean gateway = headers.containsKey(GATEWAY);
    GrpcPeer peer = call.getAttributes().get(GrpcPeer.ATTRIBUTE);
    return new Credentials(
        token, gateway || peer == null || peer.certificates().isEmpty() ? null : peer.commonName());
  }
}
