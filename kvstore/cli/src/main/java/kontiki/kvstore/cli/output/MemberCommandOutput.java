package kontiki.kvstore.cli.output;

import com.google.protobuf.Message;
import java.util.List;
import kontiki.kvstore.api.pb.ResponseHeader;

/**
 * The result of a membership change.
 *
 * @param lines the text for {@code -w simple}
 * @param response the store's response
 */
public record MemberCommandOutput(List<String> lines, ResponseHeader header, Message response) {}
