package io.tidemark.ops.audit;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats the report of {@code tidemark audit}: the problems, grouped by violated rule, and then the totals. */
final class AuditReportFormatter {
    private AuditReportFormatter() {}

    static String of(AuditReport report) {
        StringBuilder text = new StringBuilder();
        Map<AuditRule, List<AuditFinding>> byRule = report.findings().stream()
                .collect(Collectors.groupingBy(AuditFinding::rule, TreeMap::new, Collectors.toList()));
        byRule.forEach((rule, findings) -> {
            text.append(
                    "%s%n  what it means: %s%n  what to do:    %s%n".formatted(rule, rule.meaning(), rule.advice()));
            findings.forEach(finding -> text.append("  - %s: %s%n".formatted(finding.where(), finding.detail())));
            text.append(System.lineSeparator());
        });
        return text.append(totals(report)).toString();
    }

    private static String totals(AuditReport report) {
        long wrong = report.findings().size() + report.moreFindings();
        String shown = report.moreFindings() == 0
                ? ""
                : ", the first " + report.findings().size() + " are shown";
        return """
            checked   %,d partitions, %,d batches or blocks of segments, %,d time-index entries
            orphans   %,d objects, %,d bytes
            %s%sfindings  %s
            """.formatted(
                        report.partitions(),
                        report.batches(),
                        report.indexEntries(),
                        report.orphanObjects(),
                        report.orphanBytes(),
                        report.orphanRemark()
                                .map(remark -> "          " + remark + "\n")
                                .orElse(""),
                        report.pausedUntil()
                                .map(until -> "paused    maintenance does nothing except end transactions until "
                                        + until + "\n")
                                .orElse(""),
                        wrong == 0 ? "none" : "%,d%s".formatted(wrong, shown));
    }
}
