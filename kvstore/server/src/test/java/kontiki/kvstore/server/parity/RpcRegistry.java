package kontiki.kvstore.server.parity;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.ElectionGrpc;
import kontiki.kvstore.api.pb.HealthGrpc;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LockGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.WatchGrpc;

/** Looks up RPCs by name, and parses requests in protobuf text format. */
public final class RpcRegistry {
  // Health also has a Watch method. The short name resolves to the store's.
  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          HealthGrpc.getServiceDescriptor(),
          KVGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor());
  private static final TreeMap<String, MethodDescriptor<?, ?>> METHODS = new TreeMap<>();

  static {
    all().forEach(method -> METHODS.put(method.getBareMethodName(), method));
  }

  private RpcRegistry() {}

  /** Returns the RPCs of all services of a member. */
  public static Stream<MethodDescriptor<?, ?>> all() {
    return SERVICES.stream().flatMap(service -> service.getMethods().stream());
  }

  static MethodDescriptor<?, ?> named(String name) {
    MethodDescriptor<?, ?> method = METHODS.get(name);
    if (method == null) {
      throw new IllegalArgumentException("no RPC is named " + name);
    }
    return method;
  }

  /**
   * @param text the request, such as {@code key:'a' limit:2}
   */
  public static <Q> Q request(MethodDescriptor<Q, ?> method, String text) {
    var marshaller = (PrototypeMarshaller<Q>) method.getRequestMarshaller();
    Message.Builder request = ((Message) marshaller.getMessagePrototype()).newBuilderForType();
    try {
      TextFormat.merge(text, request);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(text, e);
    }
    return method.parseRequest(request.build().toByteString().newInput());
  }
}
