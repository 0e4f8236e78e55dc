The libraries in lib, each with its licences and the address of its source.
Where a library has several licences, its own documents say whether one or all apply.
The text of the Apache License is in LICENSE, and the others are in the folder licenses or in the jar.
The Go License and the Eclipse Distribution License are BSD-3-Clause.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.artifactId}-${library.version}.jar
  ${library.name!library.artifactId}<#if library.url??>, ${library.url}</#if>
<#list library.licenses as licence>
  ${licence.name!}<#if licence.url??>, ${licence.url}</#if>
</#list>
</#list>
