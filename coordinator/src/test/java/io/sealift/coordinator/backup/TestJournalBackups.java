package io.sealift.coordinator.backup;

import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.model.EngineGeneration;
import io.sealift.operations.backup.HeadOfficeBackupParts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** Opens the writer of backups to the tests of other packages. */
public final class TestJournalBackups {
  private TestJournalBackups() {}

  /** Returns the compressed size of a backup that has only these records, in bytes. */
  public static int size(Map<String, byte[]> records) throws IOException {
    Headers headers =
        new RecordHeaders()
            .add(JournalCodec.GENERATION_HEADER, JournalCodec.encode(new EngineGeneration(1)));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    new HeadOfficeBackupParts(Map.of())
        .writeTo(
            file,
            output -> {
              var writer = new CompactingBackupWriter(new JournalBackupWriter(output));
              for (Map.Entry<String, byte[]> record : records.entrySet()) {
                writer.write(record.getKey(), record.getValue(), headers);
              }
              writer.end();
            });
    return file.size();
  }
}
