package io.tidemark.cli.records;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The searches that the commands and the web page must answer alike. In JSON and in the cases, ' stands for ", and ` for '.
 */
public final class SearchCases {
    private static final Instant DAY = Instant.parse("2026-05-20T00:00:00Z");

    /**
     * @param typed into the search box, or as the value of {@code --where}
     * @param answer the offsets, or a part of the reason why there are none
     * @param refusal a part of it, or empty if there must be none
     * @param hint a part of it, or empty if there must be none
     * @param options of the command, where they are not just {@code --where}
     */
    public record Case(String topic, String typed, String answer, String refusal, String hint, List<String> options) {
        public boolean isEmpty() {
            return !Character.isDigit(answer.charAt(0));
        }
    }

    private static final String CASES = """
        shop    | city=Oslo                         | 0 2
        shop    | city = Oslo                       | 0 2
        shop    | city==New York                    | 1
        shop    | city='New York'                   | 1
        shop    | city=a=b+c                        | 4
        shop    | city!=Oslo                        | 1 4
        shop    | city!=New York                    | 0 2 4
        shop    | sum>5 and sum<=20 AND sum!=20     | 1
        shop    | user.id=7                         | 0 1
        shop    | user.id='7'                       | 1
        shop    | user.id!=7                        | 2 4
        shop    | user.id=1234567890123456789       | 2
        shop    | user.id>1234567890123456788       | 2
        shop    | user.id!=1234567890123456789      | 0 1 4
        shop    | paid=true                         | 0 4
        shop    | paid!=true                        | 1
        shop    | paid=null                         | 2
        shop    | paid!=null                        | 0 1 4
        shop    | user!=null                        | 0 1 2 4
        shop    | user=null                         | -
        shop    | city!=sum                         | 0 1 2 4 ~ and not with the field sum
        shop    | city!='sum'                       | 0 1 2 4
        shop    | key=k1                            | 1 3
        shop    | key!=k0                           | 1 3 ~ write value.key!=k0
        shop    | value.key=1                       | 4
        shop    | value=in:town=Oslo                 | 3
        shop    | 'sum': 5                          | 0         | --grep='sum': 5
        shop    | key='k0' Oslo sum>5               | 2         | --key=k0 | --grep=Oslo | --where=sum>5
        shop    | Oslo sum>5                        | 2         | --grep=Oslo | --where=sum>5
        shop    | sum>5 and Oslo                    | 2         | --grep=Oslo | --where=sum>5
        shop    | 'town=Oslo'                       | 3         | --grep=town=Oslo
        shop    | user.di=7                         | No recent record has the field user.di. Did you mean user.id?
        shop    | sum>1 and City=Oslo               | No recent record has the field City. Did you mean city?
        shop    | city>5                            | The field city is a string, such as 'a=b+c'
        shop    | city>5 and nothing=1              | No recent record has the field nothing.
        shop    | sum>1000                          | -
        shop    | city='Oslo' 20                    | 2         | --where=city=Oslo | --grep=20
        shop    | city=Oslo '20'                    | 2         | --where=city=Oslo | --grep=20
        shop    | city=Oslo 20                      | -
        shop    | city<>Oslo                        | 1 4
        shop    | city != `Oslo`                    | - ! the value is `Oslo`
        shop    | city=`New York`                   | - ! the value is `New York`
        shop    | city!='`Oslo`'                    | 0 1 2 4
        shop    | sum=>8                            | - ! the value is >8
        shop    | city!==Oslo                       | - ! the value is =Oslo
        shop    | city=Oslo&&sum=5                  | - ! the value is Oslo&&sum=5
        shop    | city=Oslo,sum=5                   | - ! the value is Oslo,sum=5
        shop    | city=Oslo && sum=5                | 0         | --where=city=Oslo and sum=5
        shop    | city=Oslo, sum>1, paid=true       | 0         | --where=city=Oslo and sum>1 and paid=true
        shop    | paid=False                        | 1
        shop    | paid!=True                        | 1
        shop    | city=New York or sum=20           | 1 2
        shop    | sum=5 OR sum>9 and paid=false     | 0 1
        shop    | sum>9 and city=Oslo or paid=true  | 0 2 4
        shop    | sum<6 or sum>19                   | 0 2
        shop    | sum=5 or sum=12.5 'York'          | 1         | --where=sum=5 or sum=12.5 | --grep=York
        shop    | city='Oslo or sum=5'              | -
        shop    | sum=1 or sum=2 or sum=3 or sum=4 or sum=5 or sum=6 or sum=7 or sum=8 or sum=9 or sum=10 or sum=20 | 0 2
        films   | title=Dead or Alive               | - ! For one value, write title='Dead or Alive'
        films   | title='Dead or Alive' and state=OR | 0
        films   | title='Dead or Alive' or title=Dead | 0 1
        films   | title=Dead*                       | 0 1
        films   | title=*r Al*                      | 0
        films   | title!=*Alive and state=W*        | 1
        films   | title='Dead*'                     | -
        films   | key=k*                            | 0 1
        films   | month=2022-05                     | 1
        films   | state = OR or state = WA          | 0 1
        films   | state = OR or absent = 1          | 0 ~ No recent record has the field absent.
        films   | state = OR and month<2022-05      | 0
        films   | month>=2022-05                    | 1
        odd     | speed= or speed=90                | 1 2
        games   | n=1 or Home Town=Old Trafford     | 0 1 ~ No recent record has the field Home Town.
        rows    | zip=1234 or Origin State=Texas    | 0 1 3
        rows    | at>=2026 and at<2026-06           | 0 1 2
        rows    | at<2026                           | -
        odd     | url=/p?a=1&b=2                    | 0
        odd     | name=O`Brien                      | 0
        odd     | name=`Tis`                        | - ! the value is `Tis`
        odd     | name='`Tis`'                      | 1
        odd     | c>30 and c<31                     | 1
        odd     | c<200 and c>0 and c<=31 and c>=30 | 1
        odd     | c=1 and c=100                     | 0
        odd     | level=error                       | 0 1 2
        odd     | rate>.15                          | 1 2
        odd     | rate=.1                           | 0
        odd     | rate=NaN                          | 1
        odd     | low<-.5                           | 2
        odd     | iata=0E0                          | 0
        odd     | iata!=0E0                         | 1 2 ~ each value that it cannot compare
        odd     | iata=1000                         | 2
        odd     | iata=0                            | -
        odd     | iata>999                          | 2
        odd     | speed!=200                        | 2
        odd     | speed!=2026-05-20                 | 0 2 ~ each value that it cannot compare
        odd     | speed!=fast                       | 0 1 2
        odd     | speed!=null                       | 0 2
        odd     | speed=null                        | 1
        odd     | speed=''                          | 1         | --where=speed=
        games   | team=Manchester United            | 0
        games   | team!=Manchester United and n<3   | 1 2
        games   | 'Home Town'=Old Trafford          | 0         | --where=Home Town=Old Trafford
        games   | n=0 and Home Town=Old Trafford    | 0
        proto   | note!=7                           | 0 1 2
        proto   | note=null                         | -
        keys    | key={'id':2,'shard':3}            | 0
        keys    | key={'id':'2','shard':3}          | 0
        keys    | key={'id':1,'shard':0}            | 1
        keys    | key={'id':1}                      | 1
        keys    | key={'id':0,'shard':3}            | 2
        keys    | key={'id':'0','shard':3}          | 2
        keys    | key={'id':2}                      | -
        keys    | key={'id':1,'other':0}            | -
        rows    | price>10                          | 0 2
        rows    | price=5                           | 1
        rows    | price='5'                         | -
        rows    | price!=5                          | 0 2 3 ~ cannot compare, such as 'unknown'
        rows    | price>4.5 and b=1                 | 0 1
        rows    | zip=1234                          | 1
        rows    | zip=01234                         | 0
        rows    | sent=true                         | 0 2
        rows    | 'Origin State'=Texas              | 0 3       | --where=Origin State=Texas
        rows    | b=2 and Cost ($)>7                | 3
        rows    | 'Origin State'=New York and b=1   | 1         | --where=Origin State=New York and b=1
        rows    | 'Origin State'='Trinidad and Tobago' | 2       | --where=Origin State='Trinidad and Tobago'
        rows    | b=1 and Origin State=Texas        | 0
        rows    | 'Origin State'=New Mexico         | -         | --where=Origin State=New Mexico
        rows    | 'Cost ($)'>=7                     | 2 3       | --where=Cost ($)>=7
        rows    | at>2026-05-20                     | 2
        rows    | at=2026-05-20                     | 0 1
        rows    | at>=2026-05-20 12:00+02:00        | 1 2
        rows    | at=2026-05-20T08:15:00.000Z       | 0
        rows    | 'order paid'                      | 0         | --grep=order paid
        rows    | Zürich                            | 1         | --grep=Zürich
        rows    | 'Origin Stat'=Texas               | Did you mean Origin State? | --where=Origin Stat=Texas
        rows    | at>5                              | The field at is a string, such as 'soon'
        rows    | price>1000                        | -
        proto   | cents>100                         | 0
        proto   | paid=false                        | 1 2
        proto   | cents=0 and paid=false            | 2
        proto   | cents!=250                        | 1 2
        shop    | sum=error                         | The field sum is a number in recent records, such as
        proto   | note=x                            | -
        proto   | cent>100                          | Did you mean cents?
        paid    | amount>1500                       | -
        paid    | amount!=7                         | 0 1 2 3 ~ amount!=7 also finds each value that it cannot compare
        counts  | n>500                             | 1 ~ the point of '1.200' counts as the decimal separator
        counts  | n>1000                            | If it separates thousands
        counts  | kg>1                              | 0
        paid    | city=Paris or ctiy=Oslo           | 2 ~ No recent record has the field ctiy. Did you mean city?
        paid    | a=1 or city=Paris or ctiy=Oslo    | 2 ~ field ctiy
        paid    | value>80                          | 0
        paid    | value!=90                         | 1 2 3 4
        paid    | value.value>80                    | 0
        paid    | city=Oslo or Bergen               | - ! write city=Oslo or city=Bergen
        paid    | city='Oslo or Bergen'             | -
        paid    | city=Paris or city=Oslo OR Bergen | - ! OR city=Bergen
        paid    | city!=Oslo or Bergen              | - ! write city!=Oslo and city!=Bergen
        paid    | sent<=2022                        | 0 1 2
        paid    | sent>2022-12                      | 3
        paid    | sent=2022                         | 1 2
        paid    | sent!=2022-06                     | 0 2 3 4
        paid    | sent<=2022-06-15                  | 0 1
        paid    | sent<2023                         | 0 1 2
        paid    | city=Oslo and 'in or out'=out     | 3
        cases   | borough=Croydon                   | 0 ~ borough=Croydon does not find 'CROYDON'
        cases   | borough=croydon                   | borough=croydon does not find 'CROYDON'
        cases   | borough=Croydon and n!=5          | 0 ~ Name each spelling
        cases   | borough=Croydon or borough=CROYDON | 0 1
        cases   | borough=Brent                     | 2
        lines   | level=error                       | 1 2
        lines   | request_id=r1                     | Did you mean lambda.request_id?
        lines   | status>=500 and path=/api/*       | 3
        lines   | url=/a?ids=1,2&sort=asc           | 1
        lines   | type=text/html; charset=utf-8     | 1
        lines   | error.*full                       | For a regular expression | --grep=error.*full
        lines   | status=5xx                        | The field status is a number in recent records, such as 502. Write status=5*
        lines   | status!=2XX                       | 3 ~ Write status!=2*
        banners | level=error                       | Their values are neither JSON objects nor in a known format.
        longs   | key=42                            | base64:AAAAAAAAACo=
        longs   | key=-2                            | base64://////////4=
        longs   | key=base64:AAAAAAAAACo=           | 0
        nothing | a=1                               | The range has no records.
        """;

    private SearchCases() {}

    /** An answer of {@code -} means that nothing is found, and that no reason is true. A refusal follows a "!", and the hint beside offsets a "~". */
    public static Stream<Case> all() {
        return CASES.replace('\'', '"')
                .replace('`', '\'')
                .lines()
                .map(line -> List.of(line.split(" *\\| *", -1)))
                .map(cells -> new Case(
                        cells.get(0),
                        cells.get(1),
                        cells.get(2).replaceFirst(" [!~] .*", ""),
                        cells.get(2).replaceFirst(".*?( ! |$)", ""),
                        cells.get(2).replaceFirst("^[-\\d].*?( ~ |$)", ""),
                        cells.size() > 3 ? cells.subList(3, cells.size()) : List.of("--where=" + cells.get(1))));
    }

    /** @param post sends a body to a path below the cluster */
    public static void createTopics(BiConsumer<String, String> post) {
        create(
                post,
                "shop",
                json("{'city':'Oslo','sum':5,'paid':true,'user':{'id':7}}"),
                json("{'city':'New York','sum':12.5,'paid':false,'user':{'id':'7'}}"),
                json("{'city':'Oslo','sum':20,'paid':null,'user':{'id':1234567890123456789}}"),
                text("in:town=Oslo"),
                json("{'city':'a=b+c','paid':'true','user':{'id':1234567890123456788},'key':1}"));
        String row = "{'Origin State':'%s','price':'%s','b':'%s','zip':'%s','sent':'%s','Cost ($)':'%s','at':'%s',"
                + "'note':'%s'}";
        create(
                post,
                "rows",
                Stream.of(
                                row.formatted(
                                        "Texas", "19.90", 1, "01234", "TRUE", 5, "2026-05-20T08:15:00Z", "order paid"),
                                row.formatted(
                                        "New York", "5.00", 1, 1234, "FALSE", 6, "2026-05-20 10:00", "Z\\\\u00fcrich"),
                                row.formatted(
                                        "Trinidad and Tobago", "120.50", 2, "", "true", 7, "2026-05-21", "paid order"),
                                row.formatted("Texas", "unknown", 2, "", "", 10, "soon", ""))
                        .map(value -> text(value.replace("'", "\\'")))
                        .toArray(String[]::new));
        String payment = "{'type':'PROTOBUF','data':%s,'schema':'syntax = \\'proto3\\';"
                + " message Payment { int64 cents = 1; bool paid = 2; string note = 3; }'}";
        create(
                post,
                "proto",
                payment.formatted("{'cents':250,'paid':true}"),
                payment.formatted("{'cents':50,'paid':false}"),
                payment.formatted("{}"));
        create(
                post,
                "odd",
                Stream.of(
                                "'c':[1,100],'rate':0.1,'iata':'0E0','speed':'200','url':'/p?a=1&b=2','name':'O`Brien'",
                                "'c':[1,30.5],'rate':NaN,'iata':'0E8','speed':'','name':'`Tis`'",
                                "'low':-Infinity,'rate':Infinity,'iata':'1e3','speed':'90'")
                        .map(fields -> "{'level':'error'," + fields + "}")
                        .map(value -> text(value.replace("'", "\\'").replace("`", "\\u0027")))
                        .toArray(String[]::new));
        // The newest 100 records have neither the first team nor its town.
        create(post, "games", json("{'n':0,'team':'Manchester United','Home Town':'Old Trafford'}"));
        post.accept(
                "topics/games/records:batch",
                IntStream.rangeClosed(1, 100)
                        .mapToObj(
                                n -> "{'id':'%d','value':%s}".formatted(n, json("{'n':" + n + ",'team':'Manchester'}")))
                        .collect(Collectors.joining(",", "{'entries':[", "]}")));
        create(post, "keys");
        for (String key : List.of("{'id':2,'shard':3}", "{'id':1}", "{'shard':3}")) {
            post.accept(
                    "topics/keys/records",
                    "{'key':{'type':'PROTOBUF','data':" + key
                            + ",'schema':'syntax = \\'proto3\\'; message K { int64 id = 1; int32 shard = 2; }'}}");
        }
        create(
                post,
                "films",
                json("{'title':'Dead or Alive','state':'OR','month':'2022-04'}"),
                json("{'title':'Dead','state':'WA','month':'2022-05'}"));
        String paid =
                json("{'remark':'','office':'A','amount':'%s','city':'%s','sent':'%s','value':'%s','in or out':'%s'}");
        create(
                post,
                "paid",
                paid.formatted("1,200.00", "Oslo", "2021-03-01", 90, "in"),
                paid.formatted("1,200", "Bergen", "2022-06-15", 1, "out"),
                paid.formatted("800,50", "Paris", "2022-12-31", 2, "in"),
                paid.formatted("n/a", "Oslo", "2023-01-01", 3, "out"),
                paid.formatted("", "Rome", "", 4, "in"));
        create(post, "counts", json("{'n':'1.200','kg':'1.250'}"), json("{'n':'950','kg':'0.750'}"));
        create(
                post,
                "cases",
                json("{'borough':'Croydon','n':1,'note':'Ä \\'b\\' *'}"),
                json("{'borough':'CROYDON','n':2,'note':'ä \\'B\\' *'}"),
                json("{'borough':'Brent','n':3,'note':''}"));
        create(
                post,
                "lines",
                text("Starting the shop"),
                text("level=error url=/a?ids=1,2&sort=asc type=\\'text/html; charset=utf-8\\'"),
                text("2026-05-20T10:00:00.000Z\\tr1\\tINFO\\t{\\'level\\':\\'error\\'}\\n"),
                text("10.0.0.1 - - [20/May/2026:10:00:00 +0000] \\'GET /api/a HTTP/1.1\\' 502 12"));
        create(post, "banners", text("Starting the shop"), text("12:00 took 5 ms"));
        create(post, "nothing");
        create(post, "longs");
        // The second key begins like the id of the schema above.
        for (long key : List.of(42L, 20_000_000L)) {
            String bytes = Base64.getEncoder()
                    .encodeToString(ByteBuffer.allocate(Long.BYTES).putLong(key).array());
            post.accept("topics/longs/records", "{'key':{'type':'BINARY','data':'" + bytes + "'}}");
        }
    }

    private static void create(BiConsumer<String, String> post, String topic, String... values) {
        post.accept(
                "topics",
                "{'topic_name':'" + topic + "','partitions_count':1,'configs':[{'name':'retention.ms','value':'-1'}]}");
        for (int i = 0; i < values.length; i++) {
            post.accept(
                    "topics/" + topic + "/records",
                    "{'timestamp':'%s','key':%s,'value':%s}"
                            .formatted(DAY.plusSeconds(3_600L * i), text("k" + i % 2), values[i]));
        }
    }

    private static String json(String data) {
        return "{'type':'JSON','data':" + data + "}";
    }

    private static String text(String data) {
        return "{'type':'STRING','data':'" + data + "'}";
    }
}
