# shellcheck shell=bash
# To be sourced. A pair is a figure of Tidemark and one of its peer, which were measured one after the other.

# Prints the names in their order in even rounds, and reversed in odd ones: ROUND NAME…
in_turns() {
    printf '%s\n' "${@:2}" | if (($1 % 2)); then tac; else cat; fi
}

# Prints a pair, as a line for table: ROW UNIT OURS PEER
pair() {
    printf '%s\t%s\t%s\t%s\n' "$@"
}

# Reads pairs, and shows each on standard error. Prints a line of a Markdown table for each row, with the medians of both
# figures and of their ratios. With NO_HEADER, leaves out the header.
table() {
    awk -F '\t' -v no_header="${NO_HEADER:-}" '
        function insert(list, value, i) {
            for (i = count[$1]; i > 1 && list[$1, i - 1] > value; i--) list[$1, i] = list[$1, i - 1]
            list[$1, i] = value
        }
        function median(list, row) {
            return (list[row, int((count[row] + 1) / 2)] + list[row, int(count[row] / 2) + 1]) / 2
        }
        function whole(number) {
            number = int(number + 0.5)
            return number < 1000 ? number : sprintf("%s,%03d", whole(int(number / 1000)), number % 1000)
        }
        {
            print > "/dev/stderr"
            if ($3 + 0 <= 0 || $4 + 0 <= 0) {
                print "This measurement has failed." > "/dev/stderr"
                exit failed = 1
            }
            if (!count[$1]++) rows[++row_count] = $1
            unit[$1] = $2
            insert(ours, $3 + 0)
            insert(peer, $4 + 0)
            insert(ratio, $3 / $4)
        }
        END {
            if (failed) exit 1
            if (!no_header) print "| what | Tidemark | peer | ratio | range |\n|---|---|---|---|---|"
            for (r = 1; r <= row_count; r++) {
                row = rows[r]
                printf "| %s | %s %s | %s | %.2f | %.2f to %.2f |\n", row, whole(median(ours, row)), unit[row],
                    whole(median(peer, row)), median(ratio, row), ratio[row, 1], ratio[row, count[row]]
            }
        }'
}
