package kontiki.kvstore.cli.output;

import com.google.protobuf.Message;
import java.util.List;
import kontiki.kvstore.api.pb.ResponseHeader;

/** The result of a membership change. {@code lines} is the text for {@code -w simple}. */
public record MemberCommandOutput(List<String> lines, ResponseHeader header, Message response) {}
