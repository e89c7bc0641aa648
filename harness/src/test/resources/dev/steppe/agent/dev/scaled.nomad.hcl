job "scaled" {
  group "app" {
    scaling {
      min = 1
      max = 3
      policy {
        check "load" {
          strategy "target-value" { target = 70 }
        }
      }
    }
    task "main" {
      driver = "raw_exec"
      config { command = "/bin/true" }
    }
  }
}
