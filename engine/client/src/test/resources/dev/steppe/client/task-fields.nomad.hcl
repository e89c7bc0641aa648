job "shop" {
  meta { owner = "team" }

  group "web" {
    shutdown_delay = "5s"

    network {
      port "http" {
        to           = 8080
        host_network = "public"
      }
      port "admin" { static = 9090 }
      dns {
        servers  = ["192.0.2.53"]
        searches = ["example.com"]
        options  = ["ndots:2"]
      }
    }

    ephemeral_disk {
      sticky  = true
      migrate = true
    }

    volume "data" {
      type      = "host"
      source    = "shop-data"
      read_only = false
    }

    restart {
      attempts = 3
      interval = "10m"
      delay    = "5s"
      mode     = "delay"
    }

    update {
      health_check     = "checks"
      min_healthy_time = "5s"
      healthy_deadline = "2m"
    }

    disconnect {
      stop_on_client_after = "10m"
    }

    service {
      name      = "shop"
      port      = "http"
      task      = "server"
      on_update = "require_healthy"

      check_restart {
        limit           = 3
        grace           = "30s"
        ignore_warnings = true
      }

      check {
        name                     = "page"
        type                     = "http"
        port                     = "http"
        address_mode             = "host"
        interval                 = "5s"
        timeout                  = "1s"
        success_before_passing   = 2
        failures_before_critical = 2

        protocol        = "https"
        method          = "POST"
        path            = "/health"
        body            = "{}"
        tls_server_name = "shop.example.com"
        tls_skip_verify = false
        header { Host = ["shop.example.com"] }
      }

      check {
        type         = "grpc"
        grpc_service = "shop.Orders"
        grpc_use_tls = true
      }

      check {
        type    = "script"
        task    = "server"
        command = "/bin/check"
        args    = ["--quick"]
      }
    }

    task "server" {
      driver         = "docker"
      user           = "1000"
      leader         = true
      kill_signal    = "SIGINT"
      kill_timeout   = "20s"
      shutdown_delay = "2s"

      config {
        image = "example.com/shop:1.4"
        ports = ["http"]
      }

      env { MODE = "live" }

      resources {
        cpu        = 500
        memory     = 256
        memory_max = 512
        secrets    = 4
        device "nvidia/gpu" { count = 1 }
      }

      logs {
        max_files     = 5
        max_file_size = 20
        disabled      = false
      }

      volume_mount {
        volume           = "data"
        destination      = "/srv/data"
        read_only        = true
        propagation_mode = "host-to-task"
        selinux_label    = "z"
      }

      artifact {
        source      = "https://example.com/assets.tar.gz"
        destination = "local/assets"
        mode        = "dir"
        insecure    = true
        chown       = true
        options { checksum = "md5:0cc175b9c0f1b6a831c399e269772661" }
        headers { Accept = "application/gzip" }
      }

      template {
        data            = "PASSWORD=[[ (nomadVar `shared/database`).password ]]"
        destination     = "secrets/env"
        left_delimiter  = "[["
        right_delimiter = "]]"
        env             = true
        perms           = "0600"
        uid             = 1000
        gid             = 1000
        change_mode     = "signal"
        change_signal   = "SIGHUP"
        splay           = "10s"
        wait {
          min = "2s"
          max = "10s"
        }
      }

      template {
        source      = "local/assets/page.tpl"
        destination = "local/page.html"
        once        = false
        change_mode = "script"
        change_script {
          command       = "/bin/reload"
          args          = ["local/page.html"]
          timeout       = "10s"
          fail_on_error = true
        }
      }

      action "flush" {
        command = "/bin/flush"
        args    = ["--all"]
      }
    }

    task "setup" {
      driver = "docker"
      config { image = "example.com/setup:1.4" }

      lifecycle {
        hook    = "prestart"
        sidecar = false
      }

      dispatch_payload { file = "input" }
    }
  }
}
