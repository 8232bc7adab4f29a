package kontiki.kvstore.server.front;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import kontiki.kvstore.mvcc.RangeAnswer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a gRPC service in which some methods respond with a different type than declared but the
 * same wire bytes, so that large pre-encoded data is sent as is. Clients, including in-process
 * ones, read the declared type.
 */
final class EncodedServiceBuilder {
  private final ServerServiceDefinition service;
  private final Map<String, Method<?>> replaced = new LinkedHashMap<>();

  private record Method<Q>(
      MethodDescriptor<Q, Object> descriptor, ServerCallHandler<Q, Object> handler) {
    void addTo(ServerServiceDefinition.Builder definition) {
      definition.addMethod(descriptor, handler);
    }
  }

  /** Serializes any message or a {@link RangeAnswer}, and parses the declared type. */
  private record AnyMessageMarshaller(MethodDescriptor.PrototypeMarshaller<?> declared)
      implements MethodDescriptor.PrototypeMarshaller<Object> {
    @Override
    public InputStream stream(Object value) {
      return switch (value) {
        case RangeAnswer response -> new RangeResponseInputStream(response.take());
        case Message message ->
            ProtoUtils.marshaller(message.getDefaultInstanceForType()).stream(message);
        default -> throw new IllegalArgumentException("not a message: " + value.getClass());
      };
    }

    @Override
    public Object parse(InputStream stream) {
      return declared.parse(stream);
    }

    @Override
    public @Nullable Object getMessagePrototype() {
      return declared.getMessagePrototype();
    }

    @Override
    public Class<Object> getMessageClass() {
      return Object.class;
    }
  }

  EncodedServiceBuilder(ServerServiceDefinition service) {
    this.service = service;
  }

  /** Replaces the method's handler with {@code handler}. */
  <Q> EncodedServiceBuilder replaceMethod(
      MethodDescriptor<Q, ?> method, ServerCallHandler<Q, Object> handler) {
    if (!(method.getResponseMarshaller()
        instanceof MethodDescriptor.PrototypeMarshaller<?> declared)) {
      throw new IllegalArgumentException("not a protobuf message: " + method);
    }
    replaced.put(
        method.getFullMethodName(),
        new Method<>(
            method.toBuilder(method.getRequestMarshaller(), new AnyMessageMarshaller(declared))
                .build(),
            handler));
    return this;
  }

  ServerServiceDefinition build() {
    ServiceDescriptor declared = service.getServiceDescriptor();
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(declared.getName())
            .setSchemaDescriptor(declared.getSchemaDescriptor());
    for (MethodDescriptor<?, ?> method : declared.getMethods()) {
      Method<?> replacement = replaced.get(method.getFullMethodName());
      descriptor.addMethod(replacement == null ? method : replacement.descriptor);
    }
    ServerServiceDefinition.Builder definition =
        ServerServiceDefinition.builder(descriptor.build());
    service.getMethods().stream()
        .filter(method -> !replaced.containsKey(method.getMethodDescriptor().getFullMethodName()))
        .forEach(definition::addMethod);
    replaced.values().forEach(method -> method.addTo(definition));
    return definition.build();
  }
}
