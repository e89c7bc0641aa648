passing {{ range service "shop" }}{{ .ID }}={{ .Address }}:{{ .Port }} {{ end }}
any {{ range service "shop" "any" }}{{ .ID }}={{ .Status }} {{ end }}
filter {{ range service "shop|passing,warning" }}{{ .ID }} {{ end }}
tag {{ range service "v1.2.shop@dc1" }}{{ .Name }} {{ .Node }} {{ .NodeAddress }} {{ .Tags }} {{ .ServiceMeta }} {{ .Weights.Passing }}{{ end }}
checks {{ range service "shop|warning" }}{{ range .Checks }}{{ .CheckID }}={{ .Status }} {{ end }}{{ end }}
none {{ len (service "nobody") }} {{ len (service "") }} {{ len (ls "nothing") }} [{{ key "" }}]
services {{ range services }}{{ if eq .Name "shop" }}{{ .Tags | join "," }} {{ .Tags | contains "a" }}{{ end }}{{ end }}
byTag {{ range $tag, $all := service "shop|any" | byTag }}{{ $tag }}={{ len $all }} {{ end }}
byMeta {{ range $name, $all := service "shop|any" | byMeta "zone,shard|int" }}{{ $name }}={{ len $all }} {{ end }}
contains {{ range service "v1.2.shop" }}{{ containsAll (sprig_list "a" "x") .Tags }} {{ containsAny (sprig_list "a" "x") .Tags }} {{ containsNone (sprig_list "x") .Tags }} {{ containsNotAll (sprig_list "a") .Tags }}{{ end }}
nodes {{ range nodes }}{{ .Node }} {{ .Address }} {{ .Datacenter }}{{ end }} {{ datacenters }}
node {{ with node }}{{ .Node.Node }} {{ range .Services }}{{ if eq .Service "shop" }}{{ .ID }} {{ end }}{{ end }}{{ end }}
key {{ key "app/name" }} {{ key "/app/db/host@dc1" }} [{{ key "app/empty" }}] {{ key "app/with space" }}
exists {{ keyExists "app/empty" }} {{ keyExists "app/no" }}
default {{ keyOrDefault "app/name" "d" }} {{ keyOrDefault "app/no" "d" }} [{{ keyOrDefault "app/empty" "d" }}]
ls {{ range ls "app/" }}{{ .Key }}={{ .Value }} {{ end }}
prefix {{ range safeLs "app" }}{{ .Path }}:{{ .Key }} {{ end }}
tree {{ range tree "app" }}{{ .Key }} {{ end }}
byKey {{ range $folder, $pairs := safeTree "app/" | byKey }}{{ $folder }}:{{ range $pairs }}{{ .Key }},{{ end }}{{ end }}
explode {{ tree "app/" | explode | toJSON }}
