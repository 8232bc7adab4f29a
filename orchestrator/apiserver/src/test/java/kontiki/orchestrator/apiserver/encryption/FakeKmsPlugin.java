package kontiki.orchestrator.apiserver.encryption;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.orchestrator.apiserver.encryption.pb.DecryptRequest;
import kontiki.orchestrator.apiserver.encryption.pb.DecryptResponse;
import kontiki.orchestrator.apiserver.encryption.pb.EncryptRequest;
import kontiki.orchestrator.apiserver.encryption.pb.EncryptResponse;
import kontiki.orchestrator.apiserver.encryption.pb.KeyManagementServiceGrpc;
import kontiki.orchestrator.apiserver.encryption.pb.StatusRequest;
import kontiki.orchestrator.apiserver.encryption.pb.StatusResponse;

/** A KMS plugin that keeps its keys in memory. */
public final class FakeKmsPlugin extends KeyManagementServiceGrpc.KeyManagementServiceImplBase
    implements AutoCloseable {
  private static final byte[] NO_STORAGE_KEY = {};

  private final AtomicInteger encryptions = new AtomicInteger();
  private final AtomicInteger decryptions = new AtomicInteger();
  private final MultiThreadIoEventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
  private final Server server;
  private final AtomicInteger key = new AtomicInteger(1);
  private volatile String health = "ok";

  private FakeKmsPlugin(Path socket) throws IOException {
    this.server =
        NettyServerBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
            .channelType(EpollServerDomainSocketChannel.class)
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .addService(this)
            .build()
            .start();
  }

  public static FakeKmsPlugin at(Path socket) throws IOException {
    return new FakeKmsPlugin(socket);
  }

  /** Switches to a new encryption key. */
  public void rotate() {
    key.incrementAndGet();
  }

  void health(String text) {
    health = text;
  }

  int encryptions() {
    return encryptions.get();
  }

  int decryptions() {
    return decryptions.get();
  }

  private static ValueCipher cipher(int key) {
    byte[] secret = new byte[32];
    secret[0] = (byte) key;
    return new AesCipher(AesCipher.Mode.GCM, secret);
  }

  private static <T> void respond(StreamObserver<T> observer, T response) {
    observer.onNext(response);
    observer.onCompleted();
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
    respond(
        observer,
        StatusResponse.newBuilder()
            .setVersion("v2")
            .setHealthz(health)
            .setKeyId("key-" + key.get())
            .build());
  }

  @Override
  public void encrypt(EncryptRequest request, StreamObserver<EncryptResponse> observer) {
    encryptions.incrementAndGet();
    int with = key.get();
    try {
      byte[] encrypted = cipher(with).encrypt(request.getPlaintext().toByteArray(), NO_STORAGE_KEY);
      respond(
          observer,
          EncryptResponse.newBuilder()
              .setCiphertext(ByteString.copyFrom(encrypted))
              .setKeyId("key-" + with)
              .putAnnotations("version.test.io", ByteString.copyFromUtf8("1"))
              .build());
    } catch (GeneralSecurityException e) {
      observer.onError(Status.INTERNAL.withCause(e).asRuntimeException());
    }
  }

  @Override
  public void decrypt(DecryptRequest request, StreamObserver<DecryptResponse> observer) {
    decryptions.incrementAndGet();
    int with = Integer.parseInt(request.getKeyId().substring("key-".length()));
    try {
      byte[] seed = cipher(with).decrypt(request.getCiphertext().toByteArray(), NO_STORAGE_KEY);
      respond(
          observer, DecryptResponse.newBuilder().setPlaintext(ByteString.copyFrom(seed)).build());
    } catch (GeneralSecurityException e) {
      observer.onError(Status.INVALID_ARGUMENT.withCause(e).asRuntimeException());
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
    var _ = loop.shutdownGracefully();
  }
}
