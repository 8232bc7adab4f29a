package kontiki.orchestrator.apiserver.events;

import java.nio.file.Path;
import java.time.Duration;

/** Where the event archive is, how much disk space it may use, and how long it keeps an event. */
public record EventArchiveSettings(Path directory, long maxBytes, Duration maxAge) {}
